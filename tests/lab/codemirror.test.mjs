// The scenario's text in CodeMirror.
import assert from "node:assert/strict";
import { test } from "node:test";
import { isAccessible, open } from "../page/support.mjs";
import { choose, done, server } from "./acting.mjs";
import { writeLab } from "./page.mjs";

const file = await writeLab("challenge/3-leader-failure");

/** Finds the words and writes others in their place, with the keyboard alone. */
async function replace(page, words, others) {
  await page.getByRole("textbox", { name: "Text of the scenario" }).press("Control+f");
  await page.keyboard.type(words);
  await page.keyboard.press("Enter");
  await page.keyboard.press("Escape");
  await page.keyboard.type(others);
}

test("a mistake has a sign beside its line, until it is corrected", async () => {
  const page = await open(file);
  await page.keyboard.press("e");
  await replace(page, "[B, C]", "[B, D]");
  const sign = page.locator(".cm-lint-marker-error");
  await sign.hover();
  await page.locator(".cm-tooltip").filter({ hasText: "D" }).waitFor();
  await isAccessible(page);
  await replace(page, "servers: [A, B, C]", "servers: [A, B, C, D]");
  await server(page, "D").waitFor();
  await sign.waitFor({ state: "detached" });
  await page.keyboard.press("Control+z");
  await sign.waitFor();
  await page.close();
});

test("a click marks its lines, and Tab leaves the text", async () => {
  const page = await open(file);
  await page.keyboard.press("ArrowRight");
  await choose(page, "B", "Pause");
  await done(page, "B pauses");
  await page.keyboard.press("e");
  await page.locator(".cm-line.mine").filter({ hasText: "pause: B" }).waitFor();
  await isAccessible(page);
  const isInText = () => page.evaluate(() => document.activeElement.matches(".sheet"));
  assert.ok(await isInText());
  await page.keyboard.press("Tab");
  assert.ok(!await isInText());
  await page.close();
});

test("a letter replaces several lines", async () => {
  const page = await open(file);
  await page.keyboard.press("e");
  const down = "Shift+ArrowDown";
  for (const key of ["Control+Home", down, down, "Shift+ArrowRight", "#"]) {
    await page.keyboard.press(key);
  }
  await page.locator(".cm-line").first().filter({ hasText: "# A leads term 1" }).waitFor();
  await page.close();  // without a complaint of the content security policy
});
