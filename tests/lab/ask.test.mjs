// The lab answers why any condition holds or not, at any moment.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { drawn, folder, open } from "../page/support.mjs";
import { make, openLesson } from "./learner.mjs";
import { writeLab } from "./page.mjs";

const scenario = join(folder, "stuck.yaml");
writeFileSync(scenario, `title: Stuck
servers: [A, B, C]
no-op: off
first election timeout: {A: 10 ms}
network: 2 ms
steps:
  - at: 50 ms
    propose: SetX=1
  - at: 100 ms
    partition: [[A], [B, C]]
    propose: {command: SetX=2, to: A}
  - at: 100 ms
    propose: {command: SetX=3, to: A}
until: 140 ms
`);
const file = await writeLab(scenario);

test("three actions lead to the reason why entry 3 is not committed", async () => {
  const page = await open(file);
  await page.keyboard.press("End");
  await page.keyboard.press("w");
  const why = page.getByRole("region", { name: "Why" });
  await why.getByRole("button", { name: "Why is entry 3 not committed?" }).click();
  await why.getByRole("heading", { name: "Why is entry 3 not committed?" }).waitFor();
  await why.getByText("At 114 ms, entry 3 is not committed.").waitFor();
  await why.getByText(/Entry 3\^1.* is on A, 1 of 3 servers; a majority is 2/).waitFor();
  await page.close();
});

test("the answer to a written condition changes with the moment", async () => {
  const page = await open(file);
  await page.keyboard.press("End");
  await page.getByRole("button", { name: /^Ask why/ }).click();
  const why = page.getByRole("region", { name: "Why" });
  await why.getByRole("combobox").fill("SetX=1 is committed");
  await page.keyboard.press("Enter");
  await why.getByText("At 114 ms, SetX=1 is committed.").waitFor();
  await page.getByRole("button", { name: "To the start" }).click();
  await why.getByText("At 0 ms, SetX=1 is not committed.").waitFor();
  await page.close();
});

test("a question about an event finds it, with its time and its cause", async () => {
  const page = await open(await writeLab());
  await openLesson(page, 6);
  await make(page, ["B: Client request", "A: Connect again"]);
  await page.keyboard.press("End");
  await page.keyboard.press("w");
  const why = page.getByRole("region", { name: "Why" });
  await why.getByRole("combobox").fill("Why did A step down?");
  await page.keyboard.press("Enter");
  await why.getByText(/^At [\d.]+ ms, A steps down from leader to follower\.$/).waitFor();
  await why.getByText(/^Because . is in the newer term 2/).waitFor();
  await page.close();
});

test("each question that the page offers can be typed", async () => {
  const page = await open(file);
  await page.keyboard.press("End");
  await page.keyboard.press("2");
  await page.keyboard.press("w");
  const why = page.getByRole("region", { name: "Why" });
  await why.getByRole("button", { name: "Why has B voted for A?" }).waitFor();
  for (const question of await why.locator(".ask, .q1").allInnerTexts()) {
    await why.getByRole("combobox").fill(question);
    await page.keyboard.press("Enter");
    await why.locator(".own").getByRole("heading", { name: question }).waitFor();
  }
  await page.close();
});

test("a question does not keep a premise that has become false", async () => {
  const page = await open(file);
  await page.keyboard.press("End");
  await page.keyboard.press("1");
  await page.keyboard.press("w");
  await page.getByRole("button", { name: "To the start" }).click();
  const why = page.getByRole("region", { name: "Why" });
  await why.getByRole("button", { name: "Why is A not leader?" }).click();
  await why.getByRole("heading", { name: "Why is A not leader?" }).waitFor();
  await page.getByRole("button", { name: "To the start" }).focus();
  await page.keyboard.press("End");
  await why.getByRole("heading", { name: "Why does A lead?" }).waitFor();
  assert.doesNotMatch(await why.innerText(), /A not leader/);
  await page.close();
});

test("the page says why a text is not a condition", async () => {
  const page = await open(file);
  await page.keyboard.press("w");
  const why = page.getByRole("region", { name: "Why" });
  for (const words of ["D is leader", "<img src=x onerror=alert(1)>", "\""]) {
    await why.getByRole("combobox").fill(words);
    await why.getByRole("button", { name: "Ask", exact: true }).click();
    await drawn(page);
    await page.waitForFunction(() => document.querySelector(".own")?.textContent);
    const said = await why.locator(".own").innerText();
    assert.match(said, /^('|there is no|expected|this file)/i, words);
  }
  await page.close();
});
