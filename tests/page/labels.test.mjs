// Labels can be read: no message covers one on the ring, and no edge cuts one in the diagram.
import assert from "node:assert/strict";
import { test } from "node:test";
import { goTo, resize, runsIn, until } from "./looking.mjs";
import { drawn, open, write } from "./support.mjs";

// 3, 4, 5 and 7 servers.
const file = await write("challenge/3-leader-failure", "course/04-split-votes",
  "course/11-figure-8", "course/09-figure-7");
const runs = await runsIn(file);

const ringOf = (page) => page.locator(".rg").evaluate((box) => {
  const outer = box.getBoundingClientRect();
  const boxes = (selector) => [...box.querySelectorAll(selector)]
    .map((each) => Object.assign(each.getBoundingClientRect(), { words: each.textContent }))
    .filter(({ width }) => width > 0);
  const labels = boxes(".words > *, .name, .rl, .cw");
  // The shape of a message follows its tail.
  const messages = boxes(".tail + g");
  const meet = (a, b) =>
    a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
  const isInside = ({ left, right, top, bottom }) =>
    left >= outer.left && right <= outer.right && top >= outer.top - 1 && bottom <= outer.bottom;
  const spoilt = [...labels, ...boxes(".hit")].filter((each) => !isInside(each))
    .concat(labels.filter((label) => messages.some((message) => meet(label, message))));
  return { spoilt: spoilt.map(({ words }) => words), messages: messages.length,
    text: labels.map(({ words }) => words).join("|") };
});

test("the ring counts the votes where no message passes, in small and large panels", async () => {
  const page = await open(file, { hash: "#fact=1" });
  for (const [run, { facts, servers }] of runs.entries()) {
    // Requests leave, requests arrive and answers leave, an answer arrives.
    const [asks, answers] = ["RequestVote", "RequestVoteResponse"].map((rpc) =>
      facts.findIndex(({ message }) => message?.rpc === rpc));
    const count = new RegExp(`\\d of ${servers.length}`);
    for (const place of [asks + servers.length - 2, answers]) {
      await goTo(page, runs, run, (_, at) => at === place);
      for (const size of [[330, 330], [343, null], [490, 340], [640, 520]]) {
        await resize(page, ".ring", ...size);
        const { spoilt, messages, text } = await ringOf(page);
        const where = `${servers.length} servers, fact ${place + 1}, ${size}`;
        assert.ok(messages > 0, where);
        assert.match(text, count, where);
        assert.deepEqual(spoilt, [], where);
      }
    }
  }
  await page.close();
});

test("no edge of the diagram cuts a label, wherever the window stands", async () => {
  for (const width of [1440, 375]) {
    const page = await open(file, { hash: "#fact=1", viewport: { width, height: 900 } });
    await goTo(page, runs, 0, until(20), "&tab=space-time");
    const view = page.locator(".st-view");
    const words = new Set();
    for (let step = 0; step < 12; ++step) {
      const labels = await page.locator(".st-picture text, .st-axis text").evaluateAll((all) =>
        all.map((each) => {
          const [inner, outer] = [each, each.closest("svg")].map((e) => e.getBoundingClientRect());
          const isSeen = inner.width > 0 && inner.right > outer.left && inner.left < outer.right;
          const isCut = inner.left < outer.left || inner.right > outer.right;
          return { text: each.textContent, isSeen, isCut };
        }).filter(({ isSeen }) => isSeen));
      assert.deepEqual(labels.filter(({ isCut }) => isCut), [], `${width} pixels, step ${step}`);
      for (const { text } of labels) if (/[a-z] /.test(text)) words.add(text);
      await view.press("ArrowRight");
      await drawn(page);
    }
    assert.ok(words.size >= 3, `${width} pixels show only ${[...words]}`);
    await page.close();
  }
});
