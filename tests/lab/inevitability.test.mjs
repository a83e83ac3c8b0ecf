// A curve shows when a violation became hard to avoid. Each of its futures can be opened.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { drawn, folder, isAccessible, open } from "../page/support.mjs";
import { done, factsOf, server, textOf } from "./acting.mjs";
import { writeLab } from "./page.mjs";

const file = await writeLab("disks/lost-disk");

/** Opens the curve of the violation that the page shows, and waits until it is whole. */
async function curveOf(page, property) {
  await page.keyboard.press("End");
  await drawn(page);
  await page.locator(".holds [aria-haspopup=dialog]:visible").click();
  await page.getByRole("listitem").filter({ hasText: property })
    .getByRole("button", { name: /^violated at/ }).click();
  await page.getByRole("button", { name: "When did it become inevitable?" }).click();
  // Hundreds of runs take a while on a busy machine.
  await page.getByText(/% of the futures have been played/)
    .waitFor({ state: "hidden", timeout: 120_000 });
  await drawn(page);
  return page.getByRole("slider", { name: "Moments before the violation" });
}

/** How many futures fail from each moment, by the moment's time in milliseconds. */
async function sharesOf(page, slider) {
  await slider.press("Home");
  const shares = new Map();
  for (let i = 0; i < Number(await slider.getAttribute("aria-valuemax")); ++i) {
    await drawn(page);
    const words = await slider.getAttribute("aria-valuetext");
    const [, time, count] = /^From ([\d.]+) ms: (\d+) of 100 futures violate/.exec(words);
    shares.set(Number(time), Number(count));
    await slider.press("ArrowRight");
  }
  return shares;
}

test("the curve rises where the mistake was made", async () => {
  const page = await open(file);
  const facts = (await factsOf(page)).map((line) => JSON.parse(line));
  const lost = facts.find(({ kind }) => kind === "diskLost").time / 1000;
  const slider = await curveOf(page, "Leader completeness");
  await page.locator(".rise", { hasText: /loses its disk/ }).waitFor();
  const shares = [...await sharesOf(page, slider)];
  assert.equal(shares.length, 20);
  assert.equal(shares.at(-1)[1], 100, "it has happened");
  assert.ok(shares.filter(([time]) => time < lost).every(([, count]) => count === 0));
  assert.ok(shares.find(([time]) => time === lost)[1] > 0);
  await page.close();
});

test("a future can be opened, and is the same in the terminal", async () => {
  const page = await open(file);
  const slider = await curveOf(page, "Leader completeness");
  for (const [name, fails] of [["Open one that fails", true], ["One that holds", false]]) {
    await slider.press(fails ? "End" : "Home");
    await page.getByRole("button", { name }).click();
    await done(page, "future");
    const scenario = join(folder, "future.yaml");
    writeFileSync(scenario, await textOf(page));
    const { stdout } = spawnSync(process.env.RAFTLAB, ["run", scenario, "--json"],
      { encoding: "utf8", maxBuffer: 1 << 28 });
    const facts = await factsOf(page);
    const [, ...told] = stdout.trim().split("\n"); // the terminal begins with the title
    assert.deepEqual(facts, told);
    const isViolated = facts.some((line) => line.includes('"LeaderCompleteness"'));
    assert.equal(isViolated, fails, name);
    await page.keyboard.press("Control+z");
    await done(page, "Original scenario");
    await page.getByRole("tab", { name: "Futures" }).click();
  }
  await page.close();
});

test("a person can act while the futures are played", async () => {
  const page = await open(file);
  await page.keyboard.press("End");
  await page.getByRole("tab", { name: "Futures" }).click();
  await server(page, "B").press("z");
  await done(page, "B pauses");
  await page.close();
});

for (const width of [1440, 375]) {
  test(`the page is accessible, ${width} pixels wide`, async () => {
    const page = await open(file, { viewport: { width, height: 800 } });
    await curveOf(page, "Leader completeness");
    await isAccessible(page);
    await page.close();
  });
}
