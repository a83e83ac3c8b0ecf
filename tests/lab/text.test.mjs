// The scenario as text beside the run.
import assert from "node:assert/strict";
import { test } from "node:test";
import { drawn, open } from "../page/support.mjs";
import { choose, done, goToTime, server, textOf } from "./acting.mjs";
import { writeLab } from "./page.mjs";

const file = await writeLab("challenge/3-leader-failure");
const area = (page) => page.getByRole("textbox", { name: "Text of the scenario" });

test("the page plays an edit at once, and stays at its moment", async () => {
  const page = await open(file);
  await goToTime(page, 16_000);
  const text = await textOf(page);
  await area(page).fill(text.replace("servers: [A, B, C]", "servers: [A, B, C, D]"));
  await server(page, "D").waitFor();
  await drawn(page);
  const slider = page.getByRole("slider", { name: "Time in the run" });
  assert.equal(await slider.getAttribute("aria-valuenow"), "16000");
  assert.ok(await area(page).evaluate((element) => element.matches(":focus")),
    "the person can keep writing");
  await page.close();
});

test("a mistake stands below the text and leads to its place; the picture stays", async () => {
  const page = await open(file);
  await goToTime(page, 16_000);
  const text = await textOf(page);
  await area(page).fill(text.replace("[[A], [B, C]]", "[[A], [B, D]]"));
  const mistake = page.getByRole("list", { name: "Mistakes" }).getByRole("button");
  const line = text.split("\n").findIndex((each) => each.includes("[[A], [B, C]]")) + 1;
  await mistake.filter({ hasText: new RegExp(`^${line}:\\d+ .*D`) }).waitFor();
  await page.getByText("The picture shows this text once it has no mistakes.").waitFor();
  assert.equal(await page.locator(".ring .hit").count(), 3);
  await mistake.first().click();
  await page.keyboard.press("Delete");
  await page.keyboard.type("C");
  await mistake.first().waitFor({ state: "detached" });
  await page.close();
});

test("a text with a mistake survives a click, and undo restores the last good one", async () => {
  const page = await open(file);
  await goToTime(page, 16_000);
  await choose(page, "B", "Pause");
  await done(page, "B pauses");
  await textOf(page);
  await area(page).fill("servers: many\n");
  const mistake = page.getByRole("list", { name: "Mistakes" }).getByRole("button").first();
  await mistake.waitFor();
  await choose(page, "B", "Resume");
  await page.getByText("First correct the scenario").waitFor();
  assert.equal(await textOf(page), "servers: many\n");
  await page.getByRole("button", { name: "Undo" }).click();
  await mistake.waitFor({ state: "detached" });
  assert.match(await textOf(page), /pause: B/);
  await page.close();
});
