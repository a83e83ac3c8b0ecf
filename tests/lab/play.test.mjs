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
