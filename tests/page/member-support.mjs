// Shared by the tests of a member's page: real members on loopback, and a browser.
// RAFTLAB is the program raftlab-server here. RAFTLAB_PICTURES names a folder for pictures.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { connect } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { folder, isAccessible, load } from "./support.mjs";

export const markup = "<img src=x onerror=alert(1)>";
export const browser = await load("playwright-core").chromium.launch({
  executablePath: process.env.CHROMIUM, args: ["--disable-gpu"],
});

/** Starts the members of a new cluster. They and the browser end with the test. */
export async function startCluster(context, size) {
  // Members get their numbers in the order of their addresses.
  const addresses = process.env.ADDRESSES.split(",").sort();
  assert.ok(3 * size <= addresses.length, "tests/page/run.py reserves too few addresses");
  const peers = addresses.slice(0, size);
  const members = peers.map((peer, i) => {
    const [http, clients] = [addresses[size + i], addresses[2 * size + i]];
    return { id: i + 1, peer, peers, http, clients, url: `http://${http}/` };
  });
  process.on("exit", () => members.forEach((each) => each.process?.kill("SIGKILL")));
  context.after(() => Promise.all([browser.close(), ...members.map(kill)]));
  await Promise.all(members.map(start));
  return members;
}

export async function start(member) {
  const { id, peer, peers, http, clients } = member;
  member.process = spawn(process.env.RAFTLAB,
    ["serve", "--data", join(folder, `${id} ${markup}`), "--peer", peer, "--cluster", peers.join(),
      "--http", http, "--listen", clients, "--election-timeout", "1s"],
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

export async function kill({ process }) {
  if (process?.kill("SIGKILL")) await once(process, "exit");
}

/** A connection for commands whose reply is one line. */
export function clientOf(member) {
  const socket = connect(Number(member.clients.split(":")[1]), "127.0.0.1").unref();
  socket.on("error", () => socket.destroy());
  const replies = createInterface(socket).on("error", () => {})[Symbol.asyncIterator]();
  return async (command) => {
    socket.write(`${command}\r\n`);
    return (await replies.next()).value;
  };
}

/** A tab with that member's page. `wrong` collects errors, and requests to other places. */
export async function visit(member, wrong) {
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
export async function says(page, pattern) {
  const found = await page.waitForFunction((source) =>
    new RegExp(source).exec(document.getElementById("summary").innerText), pattern.source);
  return found.jsonValue();
}

export async function isWellShown(page, state) {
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

