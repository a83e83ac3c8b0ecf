// Each click becomes a line of the scenario, and all that happened before stays.
import assert from "node:assert/strict";
import { test } from "node:test";
import { drawn, open } from "../page/support.mjs";
import { choose, done, factsOf, goToTime, server, textOf, timeOf } from "./acting.mjs";
import { writeLab } from "./page.mjs";

const file = await writeLab("challenge/3-leader-failure");
const now = 16_000;

/** Opens the lab at this time and acts. All facts up to this time must stay the same. */
async function acting(act, words, expected) {
  const page = await open(file);
  const before = await goToTime(page, now);
  await act(page);
  await done(page, words);
  const after = await factsOf(page);
  assert.deepEqual(after.slice(0, before.length), before);
  const text = await textOf(page);
  assert.ok(text.includes(`  - at: 16 ms\n    meanwhile: on\n    ${expected}\n`), text);
  assert.match(text, /# A cannot know/, "remarks stay");
  return { page, after, text };
}

test("a server crashes, and restarts", async () => {
  const { page } = await acting((page) => choose(page, "B", "Crash"), "B crashes", "crash: B");
  assert.match(await server(page, "B").getAttribute("aria-label"), /down/);
  await choose(page, "B", "Restart");
  await done(page, "B restarts");
  assert.match(await server(page, "B").getAttribute("aria-label"), /follower/);
  await page.close();
});

test("a server pauses and resumes", async () => {
  const { page } = await acting((page) => choose(page, "C", "Pause"), "C pauses", "pause: C");
  await choose(page, "C", "Resume");
  await done(page, "C resumes");
  await page.close();
});

test("a server's election timeout elapses at once", async () => {
  const { page, after } =
    await acting((page) => choose(page, "C", "Time out now"), "C times out", "time out: C");
  assert.ok(after.some((line) => timeOf(line) === now && /"kind":"electionTimedOut"/.test(line)));
  for (let i = 0; i < 3; ++i) await page.keyboard.press("Shift+ArrowRight");
  await drawn(page);
  assert.match(await server(page, "C").getAttribute("aria-label"), /candidate/);
  await server(page, "A").click();
  await page.getByRole("menuitem", { name: "Crash" }).waitFor();
  assert.equal(await page.getByRole("menuitem", { name: "Time out now" }).count(), 0);
  await page.close();
});

test("the leader transfers leadership, and a client sends a command", async () => {
  const { page } = await acting((page) => choose(page, "B", "Transfer leadership to it"),
    "B is to lead", "transfer: B");
  await choose(page, "A", "Client request");
  await done(page, "a client sends SetX=13 to A");
  assert.match(await textOf(page), /propose: SetX=13/);
  await page.close();
});

test("a server is cut off, and connected again", async () => {
  const { page } = await acting((page) => choose(page, "B", "Cut off"), "B is cut off",
    "partition: [[A, C], [B]]");
  await choose(page, "B", "Connect again");
  await done(page, "B is connected again");
  assert.match(await textOf(page), /heal: all/);
  await page.close();
});

test("a link is cut in one direction, then in both, and healed", async () => {
  const link = (page) => page.getByRole("button", { name: "Link A – B" });
  const { page } = await acting(async (page) => {
    await link(page).press("Enter");
    await page.getByRole("menuitem", { name: "Cut B → A" }).click();
  }, "B → A is cut", "cut: B -> A");
  await link(page).press("Enter");
  await page.getByRole("menuitem", { name: "Cut both directions" }).click();
  await done(page, "A – B is cut");
  await link(page).press("Enter");
  await page.getByRole("menuitem", { name: "Heal" }).click();
  await done(page, "works");
  await page.close();
});

test("a line across the ring cuts all links that it crosses", async () => {
  const { page } = await acting(async (page) => {
    const [a, b] = await Promise.all(["A", "B"].map((name) => server(page, name).boundingBox()));
    const { x, width } = await page.locator(".rg").boundingBox();
    const y = (a.y + a.height + b.y) / 2;
    await page.mouse.move(x + 4, y);
    await page.mouse.down();
    await page.mouse.move(x + width / 2, y + 2);
    await page.mouse.move(x + width - 4, y + 2);
    await page.mouse.up();
  }, "A | B C", "partition: [[A], [B, C]]");
  assert.equal(await page.getByRole("menu").count(), 0, "a stroke is no click");
  await page.close();
});

test("a message is lost, held, duplicated or delivered at once", async () => {
  for (const [action, kind, becomes] of [
    ["Drop", "messageLost", /is lost/],
    ["Duplicate", "messageDuplicated", /gets a copy/],
    ["Hold for a second", null, /arrives in 1000 ms/],
    ["Deliver now", "messageDelivered", /arrives now/],
  ]) {
    const page = await open(file);
    const before = await goToTime(page, 13_000);
    await page.locator(".queues").getByRole("button", { name: /^vote from B/ }).click();
    await page.getByRole("menuitem", { name: action }).click();
    await done(page, "vote B → A");
    const text = await textOf(page);
    assert.match(text, becomes);
    const after = await factsOf(page);
    assert.deepEqual(after.slice(0, before.length), before);
    if (kind) assert.equal(JSON.parse(after[before.length + 1]).kind, kind);
    await page.close();
  }
});

test("keys reach the next message, and then the one after it", async () => {
  const page = await open(file);
  const keys = page.keyboard;
  await goToTime(page, 13_000);
  const menu = page.getByRole("menu");
  await keys.press("n");
  const first = await menu.getAttribute("aria-label");
  assert.match(first, /^vote from [BC] to A$/);
  await keys.press("n");
  const second = await menu.getAttribute("aria-label");
  assert.match(second, /^vote from [BC] to A$/);
  assert.notEqual(second, first);
  await keys.press("n");
  assert.equal(await menu.getAttribute("aria-label"), first, "after the last one, the first again");
  await keys.press("d");
  await done(page, "is lost");
  assert.match(await textOf(page), /in flight: \{[BC] -> A: message 1 is lost\}/);
  await keys.press("Control+z");
  await done(page, "Original scenario");
  await page.close();
});

test("a message is moved along its way", async () => {
  const page = await open(file);
  await goToTime(page, 13_000);
  const before = (await factsOf(page)).find((line) =>
    /"messageDelivered"/.test(line) && /"from":"B"/.test(line));
  const [a, b] = await Promise.all(["A", "B"].map((name) => server(page, name).boundingBox()));
  const middle = ({ x, y, width, height }) => [x + width / 2, y + height / 2];
  const at = (share) => middle(b).map((from, i) => from + (middle(a)[i] - from) * share);
  const cursor = () => page.evaluate(() => document.querySelector(".near").getAttribute("d") ||
    document.querySelector(".rg").style.cursor);
  let share = 0.15;  // of the way between the servers; there is a link everywhere
  do {
    await page.mouse.move(...at(share += 0.02));
    await drawn(page);
  } while (share < 0.8 && await cursor() !== "pointer");
  await page.mouse.down();
  await page.mouse.move(...at(share + 0.1));
  await page.mouse.move(...at(share + 0.2));
  await page.mouse.up();
  await done(page, "vote B → A arrives in");
  const after = (await factsOf(page)).find((line) =>
    /"messageDelivered"/.test(line) && /"from":"B"/.test(line));
  assert.ok(timeOf(after) < timeOf(before), "nearer to its receiver, it arrives earlier");
  assert.ok(timeOf(after) > 12_500, "it goes on at its own pace");
  await page.close();
});

test("later steps that an action makes impossible stay, and are skipped", async () => {
  const { page, text, after } =
    await acting((page) => choose(page, "A", "Crash"), "A crashes", "crash: A");
  assert.match(text, /^ {4}propose: {command: SetX=11, to: A}$/m);
  assert.ok(after.some((line) => /Skipped the step in line \d+: it waited in vain/.test(line)));
  assert.ok(after.some((line) => /"becameLeader"/.test(line) && /"term":2/.test(line)));
  await page.close();
});

test("after a click, the page tells no expectation of the scenario's author", async () => {
  const page = await open(await writeLab("challenge/1-basic-election"));
  await choose(page, "A", "Crash");
  await done(page, "A crashes");
  const told = [];
  for (const key of [...Array(15).fill("ArrowRight"), "End", "Shift+ArrowLeft"]) {
    await page.keyboard.press(key);
    await drawn(page);
    told.push(await page.locator(".say").innerText());
    assert.equal(await page.getByRole("alert").count(), 0);
  }
  assert.match(told.join("\n"), /becomes leader/);
  assert.doesNotMatch(told.join("\n"), /expected|@/i);
  await page.close();
});

test("a run that plays continues after an action", async () => {
  const page = await open(file);
  await goToTime(page, now);
  await page.keyboard.press("Space");
  await choose(page, "B", "Crash");
  await done(page, "B crashes");
  await page.getByRole("button", { name: "Pause", exact: true }).click();
  await drawn(page);
  await page.close();
});
