// The lab as a static site below a path prefix: short addresses, reloads, Back and Forward.
import assert from "node:assert/strict";
import { once } from "node:events";
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { after, test } from "node:test";
import { gzipSync } from "node:zlib";
import { factOf, folder, open } from "../page/support.mjs";
import { done, textOf } from "./acting.mjs";
import { handIn, lessonOf, make, nowOf, openLesson } from "./learner.mjs";
import { says, writeLab } from "./page.mjs";

const prefix = "/courses/raftlab/";
const index = readFileSync(await writeLab());
const server = createServer(({ url }, response) => {
  if (url === prefix) response.writeHead(200, { "content-type": "text/html" }).end(index);
  else response.writeHead(404).end();
}).listen(0, "127.0.0.1").unref();
await once(server, "listening");
after(() => server.close());
const site = new URL(`http://127.0.0.1:${server.address().port}${prefix}`);

const third = readFileSync("scenarios/course/03-the-leader-fails.yaml", "utf8");
const click = (page, name) => page.getByRole("button", { name }).click();
const addressOf = (page) => page.evaluate(() => location.href);
const showsStart = (page) => page.getByRole("heading", { name: "See how servers agree" }).waitFor();

async function showsLesson(page, number) {
  await lessonOf(page).getByText(`Lesson ${number} of`).waitFor();
  assert.equal(await addressOf(page), `${site}#lesson=${number}`);
}

test("a lesson's address survives a reload, Back and Forward", async () => {
  const page = await open(site);
  await page.goto(`${site}#lesson=3`);
  await showsLesson(page, 3);
  await page.reload();
  await showsLesson(page, 3);
  await openLesson(page, 12);
  await showsLesson(page, 12);
  await page.goBack();
  await showsLesson(page, 3);
  await page.goBack();
  await showsStart(page);
  await page.goForward();
  await showsLesson(page, 3);
  await click(page, /^Raftlab/);
  assert.equal(await addressOf(page), site.href);
  await click(page, "5 servers");
  await says(page, "Click a server");
  await page.goBack();
  await showsStart(page);
  await page.close();
});

test("a reload and Back keep the learner's work, until they try again", async () => {
  const page = await open(site, { hash: "#lesson=3" });
  assert.equal(await nowOf(page), 110);
  await make(page, ["C: Crash", "A: Connect again"]);
  const change = await page.locator(".futures .done").textContent();
  await click(page, "Copy link");
  await page.reload();
  await done(page, change);
  await openLesson(page, 4);
  await page.goBack();
  await done(page, change);
  assert.match(await handIn(page), /^yes +3 +ada\.yaml/m);
  await page.getByRole("slider").press("End");
  await click(page, "Try again");
  await done(page, "Try again");
  await page.reload();
  await showsLesson(page, 3);
  assert.equal(await textOf(page), third);
  await page.close();
});

test("a lesson keeps its work when its address or the list opens it again", async () => {
  const page = await open(site, { hash: "#lesson=3" });
  await make(page, ["A: Connect again"]);
  const change = await page.locator(".futures .done").textContent();
  await page.goto("about:blank");
  await page.goto(`${site}#lesson=3`);
  await done(page, change);
  await openLesson(page, 4);
  await openLesson(page, 3);
  await done(page, change);
  await showsLesson(page, 3);
  assert.match(await handIn(page), /^yes +3 /m);
  await page.close();
});

test("a phone's speed menu has room for 1/1000", async () => {
  const page = await open(site, { hash: "#lesson=3", viewport: { width: 360, height: 740 } });
  assert.ok(await page.getByLabel("Speed").evaluate((menu) => {
    const { fontSize, fontFamily, paddingLeft } = getComputedStyle(menu);
    const pen = document.createElement("canvas").getContext("2d");
    pen.font = `${fontSize} ${fontFamily}`;
    return pen.measureText("1/1000").width <= menu.clientWidth - 2 * parseFloat(paddingLeft) &&
      document.documentElement.scrollWidth <= 360;
  }));
  await page.close();
});

test("a copied link is short until the lesson is changed", async () => {
  const page = await open(site, { hash: "#lesson=03&fact=20" });
  assert.equal(await factOf(page), 20);
  await click(page, "Copy link");
  assert.equal(await addressOf(page), `${site}#lesson=3&fact=20`);
  await make(page, ["C: Crash"]);
  await click(page, "Copy link");
  const other = await open(site, { hash: new URL(await addressOf(page)).hash });
  assert.match(await textOf(other), /crash: C/);
  await other.close();
  await page.close();
});

test("a link with a lesson's whole text opens it", async () => {
  const text = gzipSync(third).toString("base64url");
  const page = await open(site,
    { hash: `#lab=1&name=course%2F03-the-leader-fails&text=${text}&fact=20` });
  await openLesson(page, 4);
  await page.goBack();
  await lessonOf(page).getByText("Lesson 3 of").waitFor();
  assert.equal(await factOf(page), 20);
  await page.close();
});

test("an unknown lesson leads to the start, with a message", async () => {
  for (const name of ["20", "<b>"]) {
    const page = await open(site, { hash: `#lesson=${name}` });
    await says(page, `This lab has no lesson “${name}”. Choose one`);
    await showsStart(page);
    await page.close();
  }
});

test("an author's lesson has an address, and a reload shows its new text", async () => {
  const own = join(folder, "week-2.yaml");
  writeFileSync(own, third.replace("3. The leader fails", "Draft"));
  const file = await writeLab(own);
  const page = await open(file, { hash: "#lesson=week-2" });
  await make(page, ["C: Crash"]);
  writeFileSync(own, third.replace("3. The leader fails", "Final"));
  copyFileSync(await writeLab(own), file);
  await page.reload();
  await lessonOf(page).getByRole("heading", { name: "Final" }).waitFor();
  const address = await addressOf(page);
  await page.goto("about:blank");
  await page.goto(address);
  await lessonOf(page).getByRole("heading", { name: "Final" }).waitFor();
  assert.doesNotMatch(await textOf(page), /crash: C/);
  await page.close();
});
