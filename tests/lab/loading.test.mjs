// A page says that it is loading until its script shows something else.
import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { open, write } from "../page/support.mjs";
import { writeLab } from "./page.mjs";

for (const [kind, make] of [["replay", write], ["lab", writeLab]]) {
  test(`a ${kind} is not blank before its data has arrived`, async () => {
    const file = await make("challenge/1-basic-election");
    const page = await open(file);
    assert.equal(await page.getByText("Raftlab is loading").count(), 0);
    const text = await readFile(file, "utf8");
    const early = await page.context().newPage();
    await early.setContent(text.slice(0, text.indexOf("<script")));
    const words = early.getByRole("status").getByText("Raftlab is loading…");
    for (const [colorScheme, isBright] of [["light", false], ["dark", true]]) {
      await early.emulateMedia({ colorScheme });
      assert.ok(await words.isVisible());
      const fill = await words.evaluate((each) => {
        const style = getComputedStyle(each);
        return style.fill.startsWith("rgb") ? style.fill : style.color;
      });
      assert.equal(Number(/\d+/.exec(fill)) > 128, isBright, `${colorScheme}: ${fill}`);
    }
    await page.close();
  });
}
