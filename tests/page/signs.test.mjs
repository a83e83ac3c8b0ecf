// The page explains itself: the help names the signs, and one lamp stands for all properties.
import assert from "node:assert/strict";
import { test } from "node:test";
import { goTo, runsIn } from "./looking.mjs";
import { factOf, isAccessible, open, write } from "./support.mjs";

const file = await write("challenge/1-basic-election", "disks/lost-disk");
const runs = await runsIn(file);
const phone = { width: 375, height: 740 };

test("the help draws and explains the signs, before the keys", async () => {
  const page = await open(file, { hash: "#fact=1", viewport: phone });
  await page.keyboard.press("?");
  const help = page.getByRole("dialog", { name: "Help" });
  assert.deepEqual(await help.getByRole("heading", { level: 3 }).allInnerTexts(),
    ["Servers", "Messages and links", "Logs", "Keys"]);
  for (const name of ["Follower", "Candidate", "Leader", "Timer", "Votes", "Colours", "Heartbeat",
    "RequestVote", "AppendEntries", "Cut", "Committed", "Disk", "matchIndex", "nextIndex"]) {
    const sign = help.getByRole("listitem").filter({ hasText: new RegExp(`${name}\\. `) });
    assert.ok(await sign.locator("div > *").first().isVisible(), name);
  }
  assert.ok(await help.locator(".in").evaluate((box) => box.scrollWidth <= box.clientWidth));
  await page.close();
});

test("one lamp opens the list of properties, in plain words", async () => {
  const page = await open(file, { hash: "#fact=9", viewport: phone });
  const lamps = page.getByRole("region", { name: "Properties" }).getByRole("button");
  assert.deepEqual(await lamps.allInnerTexts(), ["All properties hold"]);
  await lamps.click();
  const list = page.getByRole("dialog", { name: "List of properties" });
  assert.equal(await list.getByRole("listitem").count(), runs[0].properties.length);
  assert.match(await list.innerText(), /Election safety[^]*At most one leader/);
  assert.doesNotMatch(await list.innerText(), /[a-z][A-Z][a-z]/);
  await isAccessible(page, "the list of properties");
  await page.keyboard.press("End");
  await page.keyboard.press("Escape");
  await list.waitFor({ state: "hidden" });
  assert.equal(await factOf(page), 9, "the page's keys rest while the list is open");
  await page.close();
});

test("the lamp names a violated property in one line, and leads to the moment", async () => {
  const page = await open(file, { hash: "#fact=1", viewport: phone });
  const region = page.getByRole("region", { name: "Properties" });
  const { height } = await region.boundingBox();
  await goTo(page, runs, 1, () => true);
  assert.equal((await region.boundingBox()).height, height);
  const lamp = region.getByRole("button", { name: /is violated, [\d.]+ ms$/ });
  const name = (await lamp.textContent()).split(" is violated")[0];
  await lamp.click();
  const { property } = runs[1].facts[await factOf(page) - 1];
  assert.equal(name.replaceAll(" ", "").toLowerCase(), property.toLowerCase());
  await region.getByRole("button").last().click();
  const item = page.getByRole("listitem").filter({ hasText: name });
  await item.getByRole("button", { name: /^violated at/ }).waitFor();
  await isAccessible(page, "a violated property");
  await page.close();
});
