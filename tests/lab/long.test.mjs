// A long run arrives in small parts, and the page adds them to what it shows.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { drawn, folder, open, position, write } from "../page/support.mjs";
import { factsOf } from "./acting.mjs";
import { choose, writeLab } from "./page.mjs";

function scenario(name, text) {
  const file = join(folder, `${name}.yaml`);
  writeFileSync(file, `title: ${name}\n${text}`);
  return file;
}

const patient = { timeout: 120_000 };
/** Waits until the page has so many facts, or the whole run. */
const waitFor = (page, facts = Infinity) => page.waitForFunction((wanted) => {
  const words = document.querySelector("[role=slider]")?.getAttribute("aria-valuetext") ?? "";
  const [, count, soFar] = /of (\d+)( so far)?$/.exec(words) ?? [];
  return count !== undefined && (soFar === undefined || Number(count) >= wanted);
}, facts, patient);

test("the core plays 100,000 facts ahead, in small parts, and the page stays", async () => {
  const page = await open(await writeLab(scenario("Short", "until: 1 s\n"),
    scenario("Long", "servers: 9\nclients: [{interval: 10 ms, requests: 2000}]\nuntil: 19 s\n")));
  await page.evaluate(() => {
    globalThis.asked = [];
    const { postMessage } = Worker.prototype;
    Worker.prototype.postMessage = function post(request, ...others) {
      if (request.what === "run") globalThis.asked.push(request.facts);
      return postMessage.call(this, request, ...others);
    };
  });
  const asked = () => page.evaluate(() => globalThis.asked);
  await choose(page, "Long");
  await page.evaluate(() => { globalThis.ring = document.querySelector(".ring"); });
  await waitFor(page, 100_000);
  await drawn(page);
  const [first, ...later] = await asked();
  assert.equal(first, 5000);
  assert.ok(later.every((facts) => facts <= 2000), `${later}`);
  // It rests until the person gets near the end of the known part.
  assert.ok(later.length <= 48, `${later.length} parts`);
  const { fact, facts } = await position(page);
  await page.keyboard.press("Shift+ArrowRight");
  assert.deepEqual(await position(page), { fact: fact + 1, facts });
  assert.equal((await asked()).length, 1 + later.length);

  // All facts are those of the whole run.
  page.setDefaultTimeout(patient.timeout);
  const saved = await factsOf(page);
  assert.ok(saved.length > facts, `${saved.length} facts`);
  assert.deepEqual(await position(page), { fact: fact + 1, facts: saved.length });
  assert.ok(await page.evaluate(() => globalThis.ring.isConnected), "the page was drawn anew");
  await page.close();
});

test("the page learns of findings that come late", async () => {
  const late = "servers: 5\nuntil: 31 s\nsteps:\n  - at: 30 s\n";
  const page = await open(await writeLab(
    scenario("Failure", `${late}    expect: there are two leaders\n`),
    scenario("Lesson", `${late}    propose: SetX=1\nnever:\n` +
      "  # Task: Wait until B applies SetX=1.\n  - SetX=1 is applied on B\n")));
  await page.keyboard.press("End");  // the page stays at the end while the run grows
  await waitFor(page);
  const { fact, facts } = await position(page);
  assert.equal(fact, facts);
  await page.getByRole("alert").filter({ hasText: "there are two leaders" }).waitFor();
  await choose(page, "Lesson");
  await waitFor(page);
  await page.keyboard.press("End");
  await page.getByText("Solved at 30").waitFor();
  await page.close();
});

test("a run that grew looks like one that came whole", async () => {
  const file = scenario("Growing", `servers: 5
clients: [{interval: 20 ms, requests: 400}]
steps:
  - at: 500 ms
    partition: [[A, B], [C, D, E]]
  - after: 400 ms
    heal: all
  - after: 400 ms
    crash: C
  - after: 400 ms
    pause: A
  - after: 1 s
    restart: C
  - after: 1 s
    resume: A
  - after: 3 s
    partition: [[B], [A, C, D, E]]
  - after: 3 s
    heal: all
until: 12 s
`);
  const keys = ["End", "PageUp", "PageUp", "PageUp", "PageUp", "PageDown", "Home", "PageDown"];
  const [grown, whole] = [await open(await writeLab(file)), await open(await write(file))];
  await waitFor(grown);
  for (const key of keys) {
    const [one, other] = await Promise.all([grown, whole].map((page) => pictureAfter(page, key)));
    for (const part of Object.keys(other)) assert.ok(one[part] === other[part], `${key}: ${part}`);
  }
  await Promise.all([grown.close(), whole.close()]);
});

async function pictureAfter(page, key) {
  await page.getByRole("slider").press(key);
  await drawn(page);
  await drawn(page);
  return page.evaluate(() => {
    const look = (part) => document.querySelector(part).innerHTML;
    return {
      strip: document.querySelector("canvas.strip").toDataURL(),
      sentence: look(".say .words"), logs: look(".logs"), diagram: look(".st-picture"),
      // Only a lab has buttons there.
      queues: document.querySelector(".queues").innerText,
    };
  });
}
