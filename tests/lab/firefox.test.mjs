// A learner solves a lesson in Firefox.
import assert from "node:assert/strict";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { firefox } from "./firefox.mjs";
import { writeLab } from "./page.mjs";

test("Firefox solves the first lesson, with a reload on the way, and goes back", async (t) => {
  const file = await writeLab();
  const browser = await firefox();
  t.after(() => browser.close());
  const page = await browser.newPage();
  const errors = [];
  page.on("pageerror", (error) => errors.push(error.message));
  page.on("console", (message) => message.type() === "error" && errors.push(message.text()));
  const shows = (words) => page.waitForSelector(`::-p-text(${words})`);

  await page.goto(`${pathToFileURL(file)}#lesson=1`);
  await page.locator(".ring [aria-label^='A, ']").click();
  await page.locator("[role=menu] ::-p-text(Crash)").click();
  await shows("A crashes");
  await page.reload();
  await shows("Watch what follows.");
  await page.keyboard.press("End");
  await shows("Solved at");
  await page.locator("::-p-text(Next lesson)").click();
  await shows("Lesson 2 of");
  await page.evaluate(() => history.back());
  await shows("Lesson 1 of");
  assert.deepEqual(errors, []);
});
