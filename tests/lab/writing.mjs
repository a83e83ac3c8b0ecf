// Shared by the tests of the scenario's text: typing, exporting, and what the terminal plays.
import { spawnSync } from "node:child_process";
import { readFile } from "node:fs/promises";
import { textOf } from "./acting.mjs";

export const editorOf = (page) => page.getByRole("textbox", { name: "Text of the scenario" });
export const listed = (page, name) => page.getByRole("list", { name }).getByRole("button");

/** Adds words at the end of the text, and returns the whole text that this should make. */
export async function append(page, words) {
  const text = await textOf(page);
  await editorOf(page).press("Control+End");
  await page.keyboard.insertText(words);
  return text + words;
}

/** The file that Export saves as the scenario. */
export async function exported(page) {
  const saving = page.waitForEvent("download");
  await page.getByRole("button", { name: "Export", exact: true }).click();
  await page.getByRole("menuitem", { name: "Scenario" }).click();
  return readFile(await (await saving).path(), "utf8");
}

/** The facts that `raftlab run` prints for a text, or else what it says. */
export function played(text, ...flags) {
  const { stdout, stderr } = spawnSync(process.env.RAFTLAB, ["run", "-", "--json", ...flags],
    { input: text, encoding: "utf8" });
  return stdout || stderr;
}
