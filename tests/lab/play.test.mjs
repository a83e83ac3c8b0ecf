// Free play: running servers, one click from the start.
import assert from "node:assert/strict";
import { test } from "node:test";
import { drawn, open } from "../page/support.mjs";
import { choose, done } from "./acting.mjs";
import { nowOf } from "./learner.mjs";
import { writeLab } from "./page.mjs";

const file = await writeLab();
const servers = (page, state) =>
  page.locator(".ring").getByRole("button", { name: new RegExp(`^[A-G], ${state}`) });

for (const count of [3, 5, 7]) {
  test(`${count} servers elect a leader, and another one after its crash`, async () => {
    const page = await open(file);
    await page.getByRole("button", { name: `${count} servers` }).click();
    await page.getByLabel("Speed").selectOption("1: a second shows 1 s");
    await servers(page, "leader").waitFor();
    assert.equal(await servers(page, "").count(), count);
    await choose(page, "A", "Crash");
    await done(page, "A crashes");
    await servers(page, "leader").waitFor();
    assert.equal(await page.getByRole("alert").count(), 0);
    await page.getByRole("button", { name: "Pause", exact: true }).waitFor();
    await page.close();
  });
}

test("Request goes to the leader, whichever server is selected", async () => {
  const page = await open(file);
  await page.getByRole("button", { name: "3 servers" }).click();
  await page.getByLabel("Speed").selectOption("1: a second shows 1 s");
  const button = page.getByRole("button", { name: "Request" });
  await servers(page, "leader").waitFor();
  await choose(page, "A", "Crash");
  await done(page, "A crashes");
  const [leader] = await servers(page, "leader").getAttribute("aria-label");
  await button.click();
  await done(page, `a client sends SetX=1 to ${leader}`);
  await page.keyboard.press("r");
  await done(page, `a client sends SetX=2 to ${leader}`);
  await choose(page, "A", "Restart");
  await done(page, "A restarts");
  await button.click();
  await done(page, `a client sends SetX=3 to ${leader}`);
  await page.close();
});

// Notes each sentence, and the time for which the page shows it. The page's frames get a clock that
// gains 50 ms with each one, so a busy machine changes nothing.
const watchSentences = (page) => page.evaluate(() => {
  const frame = requestAnimationFrame;
  let now = 0;
  globalThis.told = [];
  performance.now = () => now;
  globalThis.requestAnimationFrame = (draw) => frame(() => draw(now));
  const tick = () => {
    now += 50;
    const text = document.querySelector(".say .words > p")?.textContent;
    if (text && text !== globalThis.told.at(-1)?.text) globalThis.told.push({ text, shown: 0 });
    if (text) globalThis.told.at(-1).shown += 50;
    frame(tick);
  };
  tick();
});

// Plays on until the latest sentence fits, and has stayed for five seconds. Returns the sentences.
async function restsOn(page, words) {
  await page.waitForFunction((pattern) => {
    const last = globalThis.told.at(-1);
    return last?.shown > 5000 && new RegExp(pattern).test(last.text);
  }, words.source, { timeout: 60_000 });
  return page.evaluate(() => globalThis.told.splice(0));
}

test("crash, election and commit stay to be read, and the last of them remains", async () => {
  const page = await open(file);
  await watchSentences(page);
  await page.getByRole("button", { name: "3 servers" }).click();
  await restsOn(page, /^A .*leader/);
  await choose(page, "A", "Crash");
  const told = await restsOn(page, /^[BC] .*leader of term/);
  await page.getByRole("button", { name: "Request" }).click();
  told.push(...await restsOn(page, /commits/));
  // What stood there before a click is no news.
  const news = told.filter(({ text }, i) => i > 0 && text !== told[i - 1].text);
  const expected = [/^A crashes/, /election/, /leader of term/, /SetX=1/, /commits/];
  assert.equal(news.length, expected.length, JSON.stringify(news));
  for (const [i, { text, shown }] of news.entries()) {
    assert.match(text, expected[i]);
    assert.ok(shown >= 500 + 10 * text.length, `${shown} ms for: ${text}`);
  }
  await page.close();
});

test("an idle cluster runs at its speed, and → does not skip the rest of its run", async () => {
  const page = await open(file);
  await page.getByRole("button", { name: "3 servers" }).click();
  await page.getByRole("button", { name: "Pause", exact: true }).click();
  for (let i = 0; i < 15; ++i) await page.keyboard.press("ArrowRight");
  await drawn(page);
  const idle = await nowOf(page);
  assert.ok(idle > 150 && idle < 1000, `${idle} ms`);
  await page.keyboard.press("Space");
  await page.waitForFunction((time) =>
    parseFloat(document.querySelector(".now").textContent) > time, idle + 100);
  assert.equal(await page.locator(".hurry").innerText(), "");
  await page.close();
});

test("free play is the menu's first entry, and the name leads back to the start", async () => {
  const page = await open(file);
  assert.equal(await page.locator("optgroup").first().getAttribute("label"), "Free play");
  await page.getByRole("button", { name: "7 servers" }).click();
  await page.getByRole("button", { name: /^Raftlab/ }).click();
  await page.getByRole("button", { name: "Start the course" }).click();
  await page.getByText("Lesson 1 of").waitFor();
  await page.close();
});
