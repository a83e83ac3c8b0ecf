// The lab opens links and files, or says what is wrong with them.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import { gunzipSync, gzipSync } from "node:zlib";
import { drawn, factOf, folder, open, write } from "../page/support.mjs";
import { done, goToTime, server, textOf } from "./acting.mjs";
import { choose, hand, says, writeLab } from "./page.mjs";

const file = await writeLab();
const heading = (page) => page.locator("h1").innerText();
const wild = "</script><script>alert(1)</script><img src=x onerror=alert(1)>";
const mine = `title: Mine
servers: [A, B]
seed: 18446744073709551615
steps:
  - when: there is a leader
    propose: SetX=1
`;

/** Opens such a scenario, and waits until the page shows its run. */
async function openMine(page, text = mine) {
  await hand(page, "mine.yaml", text);
  await page.getByText("Two simulated servers").waitFor();
  await drawn(page);
}

async function linkOf(page) {
  await page.getByRole("button", { name: "Copy link" }).click();
  await drawn(page);
  return page.evaluate(() => location.hash);
}

test("a link carries the scenario, the seed and the moment", async () => {
  const page = await open(file);
  await openMine(page);
  await page.keyboard.press("End");
  await page.keyboard.press("ArrowLeft");
  await page.keyboard.press("2");
  await page.getByRole("tab", { name: "Servers" }).click();
  const fact = await factOf(page);
  const hash = await linkOf(page);
  assert.ok(hash.length < 400, `${hash.length} characters`);
  await page.close();

  const again = await open(file, { hash });
  assert.equal(await heading(again), "Mine");
  assert.equal(await factOf(again), fact);
  assert.equal(await again.getByRole("tab", { selected: true }).innerText(), "Servers");
  // In the same tab, too.
  await choose(again, "5. A follower catches up");
  await again.evaluate((to) => { location.hash = to; }, `${hash}&`);
  await again.waitForFunction(() => document.title.startsWith("Mine"));
  await again.close();
});

test("an opened file can be changed, and a link carries the changes", async () => {
  const page = await open(file);
  await openMine(page);
  await goToTime(page, 100_000);
  await server(page, "B").press("z");
  await done(page, "B pauses");
  const text = await textOf(page);
  const area = page.getByRole("textbox", { name: "Text of the scenario" });
  await area.fill(text.replace("[A, B]", "[A, B, C]"));
  await server(page, "C").waitFor();
  const hash = await linkOf(page);
  await choose(page, "One stable leader");
  await choose(page, "Mine");
  assert.equal(await textOf(page), text.replace("[A, B]", "[A, B, C]"));
  await page.close();

  const again = await open(file, { hash });
  assert.match(await textOf(again), /servers: \[A, B, C\][^]*pause: B/);
  assert.match(await server(again, "B").getAttribute("aria-label"), /paused/);
  await again.close();
});

test("the page says what is wrong with a link, and keeps its scenario", async () => {
  const page = await open(file);
  await choose(page, "One stable leader");
  const good = await linkOf(page);
  const text = new URLSearchParams(good.slice(1)).get("text");
  const packed = (words) => gzipSync(words).toString("base64url");
  await choose(page, "5. A follower catches up");
  for (const [hash, words] of [
    ["#run=1&fact=3", "This link belongs to a replay"],
    ["#nonsense", "This link was not made by a lab"],
    [good.replace("lab=1", "lab=2"), "This link was made by a newer Raftlab"],
    [good.replace(text, text.slice(0, -9)), "This link is damaged"],
    [good.replace(text, text.slice(0, 50) + "AAAA" + text.slice(54)), "This link is damaged"],
    [good.replace(text, ""), "This link is damaged"],
    [`#lab=1&fact=0&text=${text}`, "This link is damaged"],
    [`#lab=1&seed=${wild}&text=${text}`, "This link is damaged"],
    [`#lab=1&text=${packed("a".repeat(1 << 24))}`, "This link is damaged"],
  ]) {
    await page.evaluate((to) => { location.hash = to; }, hash);
    await says(page, words);
    assert.equal(await heading(page), "5. A follower catches up", hash);
  }
  await page.close();
  const first = await open(file, { hash: "#nonsense" });
  await says(first, "This link was not made by a lab");
  assert.equal(await heading(first), "See how servers agree");
  await first.close();
});

test("a replay is run again, and the runs are compared", async () => {
  const page = await open(file);
  const replay = readFileSync(await write("scenarios/disks/lost-disk.yaml"), "utf8");
  await hand(page, "lost-disk.html", replay);
  await says(page, "Verified: this is the run of the replay");
  const data = /(id="runs">)([^<]*)/;
  const json = gunzipSync(Buffer.from(data.exec(replay)[2], "base64")).toString();
  const changed = (from, to) => {
    const packed = gzipSync(json.replace(from, to)).toString("base64");
    return replay.replace(data, (_, tag) => tag + packed);
  };
  await hand(page, "other.html", changed(/"digest":"\d+"(.*?)"kind":"becameCandidate"/s,
    '"digest":"9"$1"kind":"becameDictator"'));
  await says(page, "This is not the run of the replay: fact ");
  await hand(page, "newer.html", changed('"scenario":"', '"scenario 2":"'));
  await says(page, "newer.html has an unknown format");
  await hand(page, "cut.html", replay.replace(data, (_, tag, runs) => tag + runs.slice(0, 999)));
  await says(page, "cut.html is damaged");
  await page.close();
});

test("a lab takes over a replay from the moment that it shows", async () => {
  const replay = await open(await write("scenarios/disks/lost-disk.yaml"));
  await replay.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  await replay.keyboard.press("End");
  for (let i = 0; i < 3; ++i) await replay.keyboard.press("ArrowLeft");
  const fact = await factOf(replay);
  await replay.getByRole("button", { name: "Take over" }).click();
  await says(replay, "Copied. Open a lab");
  const link = await replay.evaluate(() => navigator.clipboard.readText());
  await replay.close();
  const page = await open(file);
  await page.evaluate((text) => {
    const clipboardData = new DataTransfer();
    clipboardData.setData("text", `see ${text}`);
    document.body.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true }));
  }, link);
  await page.waitForFunction(() => document.title.startsWith("A server with an empty disk"));
  assert.equal(await factOf(page), fact);
  await server(page, "C").press("z");
  await done(page, "C pauses");
  await page.close();
});

test("the page refuses a file that is not a scenario, and keeps its own", async () => {
  const page = await open(file);
  await choose(page, "5. A follower catches up");
  const facts = await promisify(execFile)(process.env.RAFTLAB,
    ["run", "scenarios/challenge/1-basic-election.yaml", "--json"]);
  for (const [name, content, words] of [
    ["facts.jsonl", facts.stdout, "facts.jsonl holds the facts of a run"],
    ["picture.png", Buffer.from([137, 80, 78, 71, 0, 1, 255]), "picture.png is not a scenario"],
    ["page.html", "<!doctype html><p>Hello", "page.html is a web page"],
    ["lab.html", readFileSync(file), "lab.html is a lab, too"],
    [`${wild}.yaml`, "\0", `${wild}.yaml is not a scenario`],
  ]) {
    await hand(page, name, content);
    await says(page, words);
    assert.equal(await heading(page), "5. A follower catches up", name);
  }
  await page.close();
});

test("a saved scenario is the text that was opened", async () => {
  const page = await open(file);
  const text = `${mine}# ${wild}\n`;
  await openMine(page, text);
  await page.getByRole("button", { name: "Export" }).click();
  const download = page.waitForEvent("download");
  await page.getByRole("menuitem", { name: "Scenario" }).click();
  const saved = await download;
  assert.equal(saved.suggestedFilename(), "mine.yaml");
  assert.equal(readFileSync(await saved.path(), "utf8"), text);
  await page.close();
});

test("a stranger's file and link run nothing", async () => {
  const scenario = `title: ${JSON.stringify(wild)}
about: ${JSON.stringify(`${wild}\n\n${wild}`)}
servers: [constructor, toString]
steps:
  - when: there is a leader
    propose: ${JSON.stringify(wild)}
never:
  # Task: ${wild}
  # Hint: ${wild}
  - there are two leaders
`;
  writeFileSync(join(folder, "wild.yaml"), scenario);
  const link = `#lab=1&name=${encodeURIComponent(wild)}&tab=${encodeURIComponent(wild)}&text=` +
    gzipSync(scenario).toString("base64url");
  for (const [its, hash] of [[await writeLab(join(folder, "wild.yaml")), ""], [file, link]]) {
    const page = await open(its, { hash });
    await page.getByRole("region", { name: "Lesson" }).getByText("Show me a way").click();
    for (const key of ["End", "w", "1"]) await page.keyboard.press(key);
    await drawn(page);
    const foreign = await page.evaluate(() => [...document.querySelectorAll("*")].filter((each) =>
      each.matches("body script:not([type='text/plain']), img, iframe, [href^='javascript:']") ||
      each.getAttributeNames().some((name) => name.startsWith("on")))
      .map((each) => each.outerHTML.slice(0, 200)));
    assert.deepEqual(foreign, []);
    await page.close();  // fails if a dialog has opened
  }
});

test("the course works in a browser that forbids storage", async () => {
  const page = await open(file);
  await page.addInitScript(() => {
    Object.defineProperty(window, "localStorage", { get() { throw new Error("forbidden"); } });
  });
  await page.reload();
  await page.getByRole("button", { name: "Start the course" }).click();
  await page.getByRole("region", { name: "Lesson" }).getByText("Lesson 1 of").waitFor();
  await page.close();
});
