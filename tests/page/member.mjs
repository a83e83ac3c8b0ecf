// The page of a real member, while its cluster loses the leader, the majority and that member.
// RAFTLAB is the program raftlab-server here. RAFTLAB_PICTURES names a folder for pictures.
import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:net";
import { join } from "node:path";
import { test } from "node:test";
import { folder, isAccessible, load } from "./support.mjs";

const markup = "<img src=x onerror=alert(1)>";
const browser = await load("playwright-core").chromium.launch({
  executablePath: process.env.CHROMIUM, args: ["--disable-gpu"],
});

/** Free addresses below the ports that the system hands out by itself, in the order of texts. */
async function freeAddresses(count) {
  const addresses = new Set();
  while (addresses.size < count) {
    const port = 10_000 + Math.floor(Math.random() * 7000);
    const probe = createServer().listen(port, "127.0.0.1");
    if (await once(probe, "listening").catch(() => null)) addresses.add(`127.0.0.1:${port}`);
    await new Promise((done) => { probe.close(done); });
  }
  return [...addresses].sort();
}

const addresses = await freeAddresses(9);
const peers = addresses.slice(0, 3);
const members = peers.map((peer, i) => ({ id: i + 1, peer, url: `http://${addresses[3 + i]}/` }));

async function start(member) {
  const { id, peer } = member;
  member.process = spawn(process.env.RAFTLAB,
    ["serve", "--data", join(folder, `${id} ${markup}`), "--peer", peer, "--cluster", peers.join(),
      "--http", addresses[2 + id], "--listen", addresses[5 + id], "--election-timeout", "1s"],
    { stdio: ["ignore", "ignore", "pipe"] });
  let log = "";
  await new Promise((done, fail) => {
    member.process.on("close", () => fail(new Error(log)));
    member.process.stderr.on("data", (bytes) => {
      log += bytes;
      if (log.includes("Listening for clients")) done();
    });
  });
}

async function kill({ process }) {
  if (process?.kill("SIGKILL")) await once(process, "exit");
}
process.on("exit", () => members.forEach((each) => each.process?.kill("SIGKILL")));

/** A tab with that member's page. `wrong` collects errors, and requests to other places. */
async function visit(member, wrong) {
  const page = await browser.newPage();
  page.setDefaultTimeout(90_000);
  page.on("pageerror", (error) => wrong.push(error.stack));
  page.on("console", (message) => {
    if (message.type() === "error" && !/net::ERR_/.test(message.text())) wrong.push(message.text());
  });
  page.on("request", (each) => each.url().startsWith(member.url) || wrong.push(each.url()));
  const response = await page.goto(member.url);
  assert.match(response.headers()["content-security-policy"], /^default-src 'none';/);
  return page;
}

/** Waits until the summary says so, and returns the match. */
async function says(page, pattern) {
  const found = await page.waitForFunction((source) =>
    new RegExp(source).exec(document.getElementById("summary").innerText), pattern.source);
  return found.jsonValue();
}

async function isWellShown(page, state) {
  for (const width of [1200, 375]) {
    await page.setViewportSize({ width, height: 800 });
    await isAccessible(page, `${state}, ${width} pixels`);
    for (const colorScheme of process.env.RAFTLAB_PICTURES ? ["light", "dark"] : []) {
      await page.emulateMedia({ colorScheme });
      await page.locator(`html[data-theme=${colorScheme}]`).waitFor();
      const path = join(process.env.RAFTLAB_PICTURES, `page-${state}-${colorScheme}-${width}.png`);
      await page.screenshot({ path, fullPage: true });
    }
  }
}

test("the page follows a cluster whose leader dies", async (context) => {
  context.after(() => Promise.all([browser.close(), ...members.map(kill)]));
  await Promise.all(members.map(start));
  const wrong = [];
  const first = await visit(members[0], wrong);
  const [, leaderId] = await says(first, /Member (\d) leads term \d+\. All members answer/);
  await first.close();
  const leader = members[leaderId - 1];
  const [own, other] = members.filter((each) => each !== leader);
  const page = await visit(own, wrong);
  await says(page, /All members answer/);
  const rowOf = ({ peer }) => page.getByRole("row").filter({ hasText: peer });
  await rowOf(other).filter({ hasText: /term \d+\s*0\s*[\d.]+ .iB\s*[\d.]+ .iB free/ }).waitFor();
  await rowOf(other).getByText("knows version 2").waitFor();
  await page.locator("#version").getByText("Version 2 is in force.").waitFor();
  await page.locator("#ring .leader").waitFor();
  await page.getByText(markup).waitFor();
  assert.equal(await page.locator("img").count(), 0);
  await isWellShown(page, "well");

  await kill(leader);
  const [, term] = await says(page,
    new RegExp(`Member [^${leader.id}] leads term (\\d+)\\. Member ${leader.id} does not answer`));
  await rowOf(leader).getByText("no answer").waitFor();
  await rowOf(leader).getByText("unknown").waitFor();
  await page.locator("#ring .silent").getByText(`${leader.id}`).waitFor();
  await page.locator("#log li").filter({ hasText: new RegExp(`term ${term}: \\w+`) }).first()
    .waitFor();
  await isWellShown(page, "failover");

  await kill(other);
  await says(page, /There is no leader.*1 of 3.*a majority is 2/);
  await isWellShown(page, "no-leader");

  await kill(own);
  await says(page, /This member does not answer\. The page shows what it said at \d/);
  await isWellShown(page, "silent");

  await Promise.all(members.map(start));
  await says(page, /All members answer/);
  assert.deepEqual(wrong, []);
});

test("tsc finds no mistake in the page's script", () => {
  const tsc = join(process.env.PACKAGES, "node_modules", "typescript", "bin", "tsc");
  const { status, stdout, stderr } = spawnSync(process.execPath,
    [tsc, "--project", "src/serve/ui"], { encoding: "utf8" });
  assert.equal(status, 0, stdout + stderr);
});
