// The logs show the paper's figures whole, in colours that differ, with their commands.
import assert from "node:assert/strict";
import { test } from "node:test";
import { goTo, resize, runsIn, until } from "./looking.mjs";
import { drawn, isAccessible, open, write } from "./support.mjs";

const file = await write("course/09-figure-7", "course/11-figure-8", "course/05-catching-up");
const runs = await runsIn(file);
const sizes = [[560, 330], [343, null]];

// For each server, a part of each entry that can be seen whole without scrolling.
const seen = (page, part) => page.locator(".lt").evaluate((box, selector) => {
  const outer = box.getBoundingClientRect();
  const isWhole = (element) => {
    const { left, right, top, bottom, width } = element.getBoundingClientRect();
    return left >= outer.left && right <= outer.right && top >= outer.top &&
      bottom <= outer.bottom && width > 4 && element.scrollWidth <= element.clientWidth;
  };
  return Object.fromEntries([...box.querySelectorAll("tbody tr")].map((row) => [
    row.querySelector("b").textContent,
    [...row.querySelectorAll(`[data-index] ${selector}`)].filter(isWhole)
      .map((each) => each.lastChild.textContent).join(" "),
  ]));
}, part);

const scrolls = (page) => page.locator(".lt").evaluate((box) =>
  box.scrollWidth > box.clientWidth || box.scrollHeight > box.clientHeight);

test("Figure 7 is whole", async () => {
  const figure = {
    L: "1 1 1 4 4 5 5 6 6 6", A: "1 1 1 4 4 5 5 6 6", B: "1 1 1 4", C: "1 1 1 4 4 5 5 6 6 6 6",
    D: "1 1 1 4 4 5 5 6 6 6 7 7", E: "1 1 1 4 4 4 4", F: "1 1 1 2 2 2 3 3 3 3 3",
  };
  const page = await open(file, { hash: "#fact=1" });
  await goTo(page, runs, 0, until(53));
  assert.deepEqual(await seen(page, ".id"), figure);
  await isAccessible(page, "Figure 7");
  for (const size of sizes) {
    await resize(page, ".logs", ...size);
    assert.deepEqual(await seen(page, ".id"), figure, String(size));
    assert.ok(!await scrolls(page), String(size));
  }
  await page.close();
});

test("few entries show their commands in full", async () => {
  const [both, all] = ["SetX=1 SetX=2", "SetX=1 SetX=2 SetX=3 SetX=4"];
  const page = await open(file, { hash: "#fact=1" });
  for (const [run, ms, commands] of [
    [1, 30, { S1: both, S2: both, S3: both, S4: "SetX=1", S5: "SetX=1 SetX=3" }],
    [2, 200, { A: all, B: all, C: "" }],
  ]) {
    await goTo(page, runs, run, until(ms));
    for (const size of [...sizes, [560, 240]]) {
      await resize(page, ".logs", ...size);
      assert.deepEqual(await seen(page, ".tx"), commands, String(size));
      assert.ok(!await scrolls(page), String(size));
    }
  }
  await page.close();
});

const linear = (hex) => [1, 3, 5].map((at) => parseInt(hex.slice(at, at + 2), 16) / 255)
  .map((part) => (part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4));
const weighted = (weights, hex) => linear(hex).reduce((sum, part, i) => sum + part * weights[i], 0);
const luminance = (hex) => weighted([0.2126, 0.7152, 0.0722], hex);

// As WCAG defines it.
function contrast(...colours) {
  const [dark, light] = colours.map(luminance).sort((a, b) => a - b);
  return (light + 0.05) / (dark + 0.05);
}

// In CIELAB, where an eye just notices a distance of 2.
function distance(...colours) {
  const [a, b] = colours.map((hex) => {
    const [x, y, z] = [weighted([0.4339, 0.3762, 0.1899], hex), luminance(hex),
      weighted([0.0177, 0.1095, 0.8728], hex)].map(Math.cbrt);
    return [116 * y, 500 * (x - y), 200 * (y - z)];
  });
  return Math.hypot(...a.map((part, i) => part - b[i]));
}

test("terms 1 to 8 have colours that differ, and their numbers can be read", async () => {
  const page = await open(file, { hash: "#fact=1" });
  await page.keyboard.press("?");
  for (const colorScheme of ["light", "dark"]) {
    await page.emulateMedia({ colorScheme });
    await drawn(page);
    const terms = await page.locator(".signs .term").evaluateAll((all) => all.map((each) =>
      Object.fromEntries(["f", "o", "l", "sft", "ink", "panel"].map((name) => [name,
        getComputedStyle(each).getPropertyValue(`--${name}`).trim()
          .replace(/^#(.)(.)(.)$/, "#$1$1$2$2$3$3")]))));
    assert.equal(terms.length, 8);
    terms.forEach((term, i) => {
      const which = `${colorScheme}, term ${i + 1}`;
      for (const [front, back] of [["o", "f"], ["ink", "sft"], ["l", "panel"]]) {
        assert.ok(contrast(term[front], term[back]) >= 4.5, `${which}: ${front} on ${back}`);
      }
      terms.slice(0, i).forEach((other, k) => {
        for (const use of ["f", "l", "sft"]) {
          const far = distance(term[use], other[use]);
          assert.ok(far >= 20, `${which} and ${k + 1}, --${use}: ${far}`);
        }
      });
    });
  }
  await page.close();
});
