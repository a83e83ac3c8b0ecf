// The classic stories: each turning point has its caption, and Why tells what became of an entry.
import assert from "node:assert/strict";
import { test } from "node:test";
import { runsIn } from "../page/looking.mjs";
import { drawn, open, write } from "../page/support.mjs";
import { choose, done } from "./acting.mjs";
import { make, openLesson } from "./learner.mjs";
import { writeLab } from "./page.mjs";

const file = await writeLab();
const whyOf = (page) => page.getByRole("region", { name: "Why", exact: true });
const entry = (page, server, index) =>
  page.locator(`tr[data-server="${server}"] [data-index="${index}"]`);

// The page's frames get a clock that gains 100 ms with each one, and each caption is noted.
async function freePlay() {
  const page = await open(file);
  await page.evaluate(() => {
    const frame = requestAnimationFrame;
    let now = 0;
    globalThis.told = [];
    performance.now = () => now;
    globalThis.requestAnimationFrame = (draw) => frame(() => draw(now));
    const tick = () => {
      now += 100;
      const text = document.querySelector(".say .words > p")?.textContent;
      if (text && text !== globalThis.shown) globalThis.told.push(globalThis.shown = text);
      frame(tick);
    };
    tick();
  });
  await page.getByRole("button", { name: "3 servers" }).click();
  await tells(page, /^A .*becomes leader/);
  return page;
}

// Waits for captions in this order, after those that an earlier call has waited for.
async function tells(page, ...captions) {
  for (const { source } of captions) {
    await page.waitForFunction((pattern) => {
      const at = globalThis.told.findIndex((text) => new RegExp(pattern).test(text));
      return at >= 0 && globalThis.told.splice(0, at + 1);
    }, source).catch(async () => {
      const told = await page.evaluate(() => globalThis.told.join("\n"));
      assert.fail(`${source} is not among:\n${told}`);
    });
  }
}

const press = (page, name) => page.getByRole("button", { name: new RegExp(`^${name}`) }).click();

test("a minority's entry waits for the new leader's next entry, and is lost", async () => {
  const page = await freePlay();
  await choose(page, "A", "Cut off");
  await tells(page, /partitioned|is cut/);
  await choose(page, "A", "Client request");
  await tells(page, /SetX=1/, /does not reach/, /^[BC] .*becomes leader/);
  await choose(page, "A", "Connect again");
  await tells(page, /^A .*steps down/);
  await page.locator(".say .words").getByText(/A keeps .* until [BC]'s next entry/).waitFor();

  const why = whyOf(page);
  await press(page, "Pause");
  await page.keyboard.press("w");
  await why.getByRole("heading", { name: "Why does A still have entry 1 of term 1?" }).waitFor();
  await entry(page, 0, 1).click();
  await why.locator(".own").getByText(/^A keeps .* until leader [BC]'s next entry/).waitFor();
  await press(page, "Request");
  await done(page, "SetX=2");
  await entry(page, 0, 1).click();
  await press(page, "Play");
  await tells(page, /^A deletes/);
  await why.getByRole("heading", { name: "Why was SetX=1 lost?" }).waitFor();
  await why.getByText(/SetX=1\) gives way to .*SetX=2/).waitFor();
  await page.close();
});

test("a server that has missed a command is refused as a candidate, and catches up", async () => {
  const page = await freePlay();
  await choose(page, "C", "Crash");
  await tells(page, /^C crashes/);
  await press(page, "Request");
  await tells(page, /^A .*commits/);
  await choose(page, "A", "Crash");
  await tells(page, /^A crashes/);
  await press(page, "Pause");
  await make(page, ["C: Restart", "C: Time out now"]);
  await press(page, "Play");
  await tells(page, /refuses to vote for C/, /^B .*becomes leader/, /^C .*appends .*SetX=1/);
  await choose(page, "A", "Restart");
  await tells(page, /^A restarts/, /^A .*accepts B as its leader/);
  await page.close();
});

test("a restart does not claim that an unfinished write was on disk", async () => {
  const page = await open(file);
  await openLesson(page, 12);
  await make(page, ["A: Crash", "B: Crash", "C: Crash", "A: Restart", "B: Restart", "C: Restart"]);
  assert.match(await page.locator(".say").innerText(), /that entry was not yet on disk/);
  await page.keyboard.press("w");
  await whyOf(page).getByRole("button", { name: "Why was SetX=1 lost?" }).click();
  await whyOf(page).locator(".own").getByText(/was not yet on disk/).first().waitFor();
  await page.close();
});

test("a vote that arrives twice has a caption of its own", async () => {
  const [{ sentences }] = await runsIn(await write("course/15-duplicates"));
  assert.ok(sentences.some(({ text }) => text.startsWith("A receives B's vote again")));
});

test("a caption tells that the leader sends its snapshot", async () => {
  const page = await open(file);
  await openLesson(page, 16);
  await make(page, ["C: Crash"]);
  await page.evaluate(async () => {
    const words = document.querySelector(".say .words");
    for (let i = 0; i < 300 && !words.textContent.includes("sends its snapshot"); ++i) {
      document.body.dispatchEvent(
        new KeyboardEvent("keydown", { key: "ArrowRight", bubbles: true }));
      await new Promise(requestAnimationFrame);
    }
  });
  assert.match(await page.locator(".say .words").innerText(), /^A sends its snapshot .* to C/);
  await page.close();
});

test("a replay tells why an entry was lost, but not before it is", async () => {
  const page = await open(await write("paper/figure-8-d"));
  await page.keyboard.press("w");
  await drawn(page);
  assert.doesNotMatch(await whyOf(page).innerText(), /lost\?/);
  await page.getByRole("button", { name: "To the start" }).focus();
  await page.keyboard.press("End");
  await whyOf(page).getByRole("button", { name: /^Why was .* lost\?/ }).first().click();
  await whyOf(page).getByText(/^At [\d.]+ ms: .* deletes? /).first().waitFor();
  await page.close();
});
