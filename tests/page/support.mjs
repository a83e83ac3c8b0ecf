// Shared by the page's tests: files made by the program, and a browser without a network.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after } from "node:test";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";

const run = promisify(execFile);
/** Loads a package that npm has put into the build's folder. */
export const load = createRequire(join(process.env.PACKAGES, "/"));

/** `usual`, or RAFTLAB_EFFORT percent of it, at least 1, as in raft/effort_test_support.h. */
export const scaled = (usual) =>
  Math.max(1, Math.floor((usual * Number(process.env.RAFTLAB_EFFORT ?? 100)) / 100));

/** The values in a random order, the same for each seed. */
export function shuffled(values, seed = 1) {
  const places = new Map(values.map((value, i) =>
    [value, createHash("sha256").update(`${seed} ${i}`).digest("hex")]));
  return [...values].sort((a, b) => (places.get(a) < places.get(b) ? -1 : 1));
}

/** So many shipped scenarios, from all folders. */
export const sampled = (count) => shuffled(
  readdirSync("scenarios", { recursive: true }).sort().filter((name) => name.endsWith(".yaml"))
    .map((name) => name.replace(/\.yaml$/, ""))).slice(0, count);

export const folder = mkdtempSync(join(tmpdir(), "raftlab-page-"));
let browser = null;
after(async () => {
  await (await browser)?.close();
  rmSync(folder, { recursive: true });
});

let count = 0;
/** Lets the program write a page of these scenarios. Returns the file. */
export async function write(...scenarios) {
  const file = join(folder, `${++count}.html`);
  // Exit code 1: an expectation failed, as it should in some scenarios.
  await run(process.env.RAFTLAB, ["run", ...scenarios, "--html", file]).catch((error) => {
    if (error.code !== 1) throw error;
  });
  return file;
}

/**
 * Opens a file in a tab of its own, and waits until it shows something. `look`: the options of
 * Browser.newContext, and `hash`. close() fails if the page has logged an error, or asked for
 * anything that is not in the file. `file` may also be a URL of the test's own server, and
 * the page may then ask for addresses that begin with `within`.
 */
export async function open(file, { hash = "", within, ...look } = {}) {
  browser ??= load("playwright-core").chromium.launch({
    executablePath: process.env.CHROMIUM,
    args: ["--disable-gpu", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"],
  });
  const isServed = file instanceof URL;
  const { href } = isServed ? file : pathToFileURL(file);
  const context = await (await browser).newContext({
    viewport: { width: 1440, height: 900 }, offline: !isServed, acceptDownloads: true, ...look,
  });
  const page = await context.newPage();
  page.setDefaultTimeout(20_000);
  const errors = [];
  page.on("console", (message) => {
    if (message.type() === "error") errors.push(message.text());
  });
  page.on("pageerror", (error) => errors.push(error.stack));
  page.on("dialog", (dialog) => {
    errors.push(`a dialog: ${dialog.message()}`);
    void dialog.dismiss();
  });
  page.on("request", (request) => {
    if (request.url() === href || (within && request.url().startsWith(within))) return;
    if (!/^(file|data|blob):/.test(request.url())) errors.push(`asks for ${request.url()}`);
  });
  await page.goto(href + hash);
  await page.locator("main").waitFor();
  await drawn(page);
  return Object.assign(page, {
    errors,
    async close() {
      await context.close();
      assert.deepEqual(errors, [], "errors in the browser");
    },
  });
}

/** Waits until the page has drawn what it was asked for. */
export const drawn = (page) => page.evaluate(() =>
  new Promise((done) => { requestAnimationFrame(() => requestAnimationFrame(done)); }));

/** The number of the present fact, and how many there are. */
export async function position(page) {
  await drawn(page);
  const words = await page.getByRole("slider").getAttribute("aria-valuetext");
  const [, fact, facts] = /fact (\d+) of (\d+)/.exec(words);
  return { fact: Number(fact), facts: Number(facts) };
}

export const factOf = async (page) => (await position(page)).fact;

/** The violations that axe finds. */
async function complaints(page) {
  const { violations } = await page.evaluate(() =>
    globalThis.axe.run({ resultTypes: ["violations"] }));
  return violations.flatMap(({ id, help, nodes }) =>
    nodes.map(({ html, any }) => `${id}: ${help}: ${html.slice(0, 200)} ${any[0]?.message ?? ""}`));
}

/** Fails if axe finds a violation, in light or in dark, or if the page is wider than its window. */
export async function isAccessible(page, state = "") {
  // The page's policy lets no other script run, except from the debugger.
  if (!await page.evaluate(() => "axe" in globalThis)) await page.evaluate(load("axe-core").source);
  for (const colorScheme of ["light", "dark"]) {
    await page.emulateMedia({ colorScheme });
    await drawn(page);
    await page.evaluate(() =>
      Promise.all(document.getAnimations().map((animation) => animation.finished)));
    assert.deepEqual(await complaints(page), [], `${state}, ${colorScheme}`);
  }
  const wide = await page.evaluate(() => document.documentElement.scrollWidth);
  assert.ok(wide <= page.viewportSize().width, `${state}: ${wide} pixels`);
}
