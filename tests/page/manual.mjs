// The manual's site below a path prefix. With RAFTLAB_PICTURES=DIR, it saves what it sees.
// RAFTLAB_PAGES="index server/clients" chooses the pages whose width it checks.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFile } from "node:fs";
import { createServer } from "node:http";
import { extname, join } from "node:path";
import { after, test } from "node:test";
import { searches } from "./searches.mjs";
import { folder, open } from "./support.mjs";

if (["mkdocs", "doxygen"].some((program) => spawnSync(program, ["--version"]).error)) {
  console.log("not installed: mkdocs-material and doxygen");
  process.exit(77);
}
const prefix = "/courses/raftlab/docs/";
execFileSync("python3", ["tools/docs/build_site.py", "--lab", join(folder, prefix)]);

const types = {
  ".html": "text/html", ".css": "text/css", ".js": "text/javascript", ".svg": "image/svg+xml",
};
const server = createServer(({ url }, response) => {
  const { pathname } = new URL(url, "http://127.0.0.1");
  readFile(join(folder, pathname), (error, data) => response.writeHead(error ? 404 : 200,
    { "content-type": types[extname(pathname)] ?? "application/octet-stream" }).end(data));
}).listen(0, "127.0.0.1").unref();
await once(server, "listening");
after(() => server.close());
const site = `http://127.0.0.1:${server.address().port}${prefix}`;

const phone = { width: 360, height: 740 };
const visit = (path, look) => open(new URL(path, site), { within: site, ...look });

async function picture(page, name) {
  const { RAFTLAB_PICTURES: to } = process.env;
  const file = `manual-${page.viewportSize().width}-${name.replace(/\W+/g, "-")}.png`;
  if (to) await page.screenshot({ path: join(to, file), animations: "disabled" });
}

/** The link to `target` among the first three pages that the search has found. */
const result = (page, target) =>
  page.locator(`.md-search-result__item:nth-child(-n+3) a[href*="${target}"]:visible`).first();

test("the search finds guides, flags, commands, metrics, events and C++ names", async () => {
  const page = await visit("server/clients.html");
  const box = page.getByRole("textbox", { name: "Search" });
  for (const [query, target] of [
    ["rolling upgrade", "server/operating.html"],
    ["--max-memory", "---max-memory"],
    ["ZRANGEBYSC", "commands.html#sorted-set-zrangebyscore"],
    ["raftlab_member_lag_entries", "metrics.html#metrics-raftlab_member_lag_entries"],
    ["snapshotSaved", "generated/events.html#"],
    ["WouldDeadlock", "generated/errors.html#"],
    ["Replica::backup()", "api/classraft_1_1Replica.html#"],
  ]) {
    await box.fill(query);
    await box.press("End");
    await result(page, target).waitFor().finally(() => picture(page, `search-${query}`));
  }
  await result(page, "Replica.html#").click();
  await page.waitForURL(`${site}api/**`);
  await picture(page, "found");
  await page.close();
});

test("the words of readers find a fitting page among the first three", async () => {
  const page = await visit("server/clients.html");
  const box = page.getByRole("textbox", { name: "Search" });
  const search = async (query, answer) => {
    await box.fill(query);
    await box.press("End");
    await page.locator(".md-search-result__meta").getByText(answer).waitFor({ state: "attached" });
  };
  for (const [query, fitting] of Object.entries(searches)) {
    await search("", "Type to start");
    await search(query, "matching");
    await fitting.map((path) => result(page, `${prefix}${path}.html`)).reduce((a, b) => a.or(b))
      .first().waitFor().catch(() => assert.fail(`“${query}” finds none of ${fitting}`));
  }
  await page.close();
});

test("a phone shows each remedy of troubleshooting", async () => {
  const page = await visit("server/troubleshooting.html", { viewport: phone });
  const edges = await page.locator("td:last-child")
    .evaluateAll((cells) => cells.map((cell) => cell.getBoundingClientRect().right));
  assert.ok(edges.length > 50 && Math.max(...edges) <= phone.width);
  await page.close();
});

test("a page of the API leads to the search, and the manual to the lab", async () => {
  const page = await visit("api/structraft_1_1Options.html", { viewport: phone });
  await page.getByLabel("Search").fill("--peer-ca");
  await page.keyboard.press("Enter");
  await result(page, "flags.html#raftlab-serve---peer-ca").click();
  await page.waitForURL(`${site}generated/flags.html#*`);
  await picture(page, "found");
  assert.equal(await page.locator(".md-banner a").evaluate((link) => link.href),
    new URL("../index.html", site).href);
  await page.close();
});

test("no kind of page scrolls sideways on a phone", async () => {
  const paths = process.env.RAFTLAB_PAGES?.split(" ") ?? [
    "index", "ARCHITECTURE", "CONTRIBUTING", "server/recovering", "server/troubleshooting",
    "generated/flags", "generated/metrics", "api/classraft_1_1Replica", "api/structraft_1_1Error",
    "api/request_8h", "source/src/core/raft/figure2.h"];
  const page = await visit("source/NOTICE.html", { viewport: phone });
  // Indexing the whole manual again for each page would take most of the time.
  await page.route("**/workers/search*", (route) => route.fulfill({ contentType: types[".js"] }));
  const wide = [];
  for (const path of paths) {
    await page.goto(`${site}${path}.html`);
    // The theme clips a page that is too wide, so the text's own box counts, too.
    if (await page.locator("html, .md-content").evaluateAll((boxes) =>
      boxes.some((box) => box.scrollWidth > box.clientWidth))) wide.push(path);
    for (const size of process.env.RAFTLAB_PICTURES ? [{ width: 1440, height: 900 }, phone] : []) {
      await page.setViewportSize(size);
      await picture(page, path);
    }
  }
  assert.deepEqual(wide, []);
  await page.close();
});
