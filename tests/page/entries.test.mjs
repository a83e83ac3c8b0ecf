// The reader chooses an entry in the logs, with the mouse or with the keyboard.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";
import { runsIn } from "./looking.mjs";
import { drawn, open, write } from "./support.mjs";

const file = await write("course/11-figure-8");

// The logs alone, at 30 ms, with a listener that notes its calls.
const script = execFileSync("esbuild", ["--bundle", "--log-level=warning"], { encoding: "utf8",
  input: `
    import { logs } from "./src/page/ui/logs";
    import { Player } from "./src/page/ui/player";
    globalThis.showLogs = (run) => {
      globalThis.chosen = [];
      const part = logs((server, index) => chosen.push([run.servers[server], index]));
      document.body.replaceChildren(part.element);
      new Player(run, part.show).goToTime(30000);
    };` });

test("a click or Enter names the server and the index, with one tab stop", async () => {
  const page = await open(file);
  await page.evaluate(script);
  await page.evaluate((run) => globalThis.showLogs(run), (await runsIn(file))[0]);
  const entry = page.getByTitle(/SetX=3.*ask why/);
  await entry.click();
  assert.equal(await entry.evaluate((each) => getComputedStyle(each).cursor), "pointer");
  await page.locator(".slot").first().click();
  for (const key of ["Enter", "ArrowDown", "ArrowRight", "Enter", "Escape"]) {
    await page.keyboard.press(key);
  }
  await drawn(page);
  assert.deepEqual(await page.evaluate(() => globalThis.chosen), [["S5", 2], ["S2", 2]]);
  assert.equal(await page.locator(".lt:focus").count(), 1);
  assert.equal(await page.locator(".lt [tabindex]").count(), 0);
  await page.close();
});
