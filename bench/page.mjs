// How fast the page is, in Chromium: opening a long run, going to any place, playing.
//
//   ./dev bench --only page
//
// docs/generated/benchmarks.md has the figures.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { drawn, folder, open, write } from "../tests/page/support.mjs";

const scenario = (milliseconds) => `
servers: [A, B, C, D, E]
clients: [{}, {}, {}, {}]
steps:
  - {when: there is a leader, note: clients ask without end}
until: ${milliseconds} ms
`;

async function pageOf(milliseconds) {
  const file = join(folder, `${milliseconds}.yaml`);
  writeFileSync(file, scenario(milliseconds));
  return write(file);
}

const median = (values) => [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)];
const say = (what, value) => console.log(`  ${what.padEnd(44)} ${value}`);

test("a long run", async () => {
  const file = await pageOf(10_500);
  await (await open(await pageOf(50))).close();  // the browser's own start does not count
  const began = performance.now();
  const page = await open(file);
  const opened = performance.now() - began;
  const facts = Number(await page.getByRole("slider").getAttribute("aria-valuetext")
    .then((words) => /of (\d+)/.exec(words)[1]));
  say(`open a run of ${facts} facts`, `${Math.round(opened)} ms`);
  const seeks = [];
  for (let i = 0; i < 20; ++i) {
    const place = 1 + ((i * 7919) % facts);
    seeks.push(await page.evaluate(async (fact) => {
      const start = performance.now();
      location.hash = `#fact=${fact}`;
      await new Promise((done) => { addEventListener("hashchange", done, { once: true }); });
      await new Promise((done) => { requestAnimationFrame(done); });
      return performance.now() - start;
    }, place));
    await drawn(page);
  }
  say("go to any place", `${Math.round(median(seeks))} ms (median), ${
    Math.round(Math.max(...seeks))} ms (most)`);
  await page.close();
});

test("five servers under load", async () => {
  const page = await open(await pageOf(1000), { hash: "#fact=2000" });
  await page.getByRole("button", { name: "Play", exact: true }).click();
  const frames = await page.evaluate(() => new Promise((done) => {
    const times = [];
    const next = (now) => {
      times.push(now);
      if (times.length > 180) done(times.slice(1).map((time, i) => time - times[i]));
      else requestAnimationFrame(next);
    };
    requestAnimationFrame(next);
  }));
  const late = frames.filter((frame) => frame > 20).length;
  say("play five servers with four clients", `${(1000 / median(frames)).toFixed(0)} frames a second`
    + `, ${late} of ${frames.length} late`);
  await page.close();
});
