// Shared by the tests of clicks: the facts, the scenario's text, and actions on servers.
import { readFile } from "node:fs/promises";
import { drawn } from "../page/support.mjs";

/** All facts of the run that the page shows, as lines of JSON. */
export async function factsOf(page) {
  const saving = page.waitForEvent("download");
  await page.getByRole("button", { name: "Export", exact: true }).click();
  await page.getByRole("menuitem", { name: /JSON lines/ }).click();
  const lines = String(await readFile(await (await saving).path())).trim().split("\n");
  return lines;
}

export const timeOf = (line) => JSON.parse(line).time;

/** The scenario as text, with the panel open. */
export async function textOf(page) {
  const area = page.getByRole("textbox", { name: "Text of the scenario" });
  if (await area.isHidden()) await page.keyboard.press("e");
  await drawn(page);
  // The editor draws only the lines in view, but copies all.
  await area.press("Control+a");
  const text = await area.evaluate((element) => {
    const clipboardData = new DataTransfer();
    element.dispatchEvent(new ClipboardEvent("copy", { clipboardData, bubbles: true }));
    return clipboardData.getData("text/plain");
  });
  await area.press("ArrowLeft");
  await area.press("Escape");
  return text;
}

/** Waits until the words beside Undo name this change. */
export async function done(page, words) {
  await page.locator(".futures .done").filter({ hasText: words }).waitFor();
  await drawn(page);
}

export const server = (page, name) =>
  page.locator(".ring").getByRole("button", { name: new RegExp(`^${name}, `) });

/** Opens the menu of a server and chooses. */
export async function choose(page, name, action) {
  await server(page, name).click();
  await page.getByRole("menuitem", { name: action }).click();
}

/** Goes to the last fact up to this time. Returns those that have happened, as lines of JSON. */
export async function goToTime(page, time) {
  const facts = (await factsOf(page)).filter((line) => timeOf(line) <= time);
  await page.keyboard.press("Home");
  // As with the keyboard, but in one message to the browser.
  await page.evaluate((count) => {
    for (let i = 0; i < count; ++i) {
      const press = new KeyboardEvent("keydown",
        { key: "ArrowRight", shiftKey: true, bubbles: true });
      document.body.dispatchEvent(press);
    }
  }, facts.length - 1);
  await drawn(page);
  return facts;
}
