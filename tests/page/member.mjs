// The page of a real member, while its cluster loses the leader, the majority and that member.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { test } from "node:test";
import {
  clientOf, isWellShown, kill, markup, says, start, startCluster, visit,
} from "./member-support.mjs";

const rowOf = (page, { peer }) => page.getByRole("row").filter({ hasText: peer });
const logOf = (page, { id }) => page.locator(`#logs [data-member="${id}"]`);
const showsFigure = (page, hasText) => page.locator("#figures div").filter({ hasText }).waitFor();

/** Writes so many keys, each in an entry of its own. */
async function write(client, name, count) {
  for (let i = 0; i < count; i++) assert.equal(await client(`SET secret-${name}-${i} 1`), "+OK");
}

/** Waits until that member's log ends with an applied entry of that term, in the last place. */
const endsWith = (page, member, term) =>
  logOf(page, member).locator(".e.c.a:last-child", { hasText: new RegExp(`^${term}$`) }).waitFor();

async function showsHealthyCluster(page, [leader, own, other], client) {
  const [, term] = await says(page, /leads term (\d+)\. All members answer/);
  await write(client, "a", 40);
  await rowOf(page, other).filter({ hasText: /term \d+\s*0\s*[\d.]+ .iB\s*[\d.]+ .iB free/ })
    .waitFor();
  await rowOf(page, other).getByText("supports version 7").waitFor();
  await page.locator("#version").getByText("Version 7 is in force.").waitFor();
  await page.locator("#ring .leader").waitFor();
  for (const member of [leader, own, other]) {
    await rowOf(page, member).getByText(`clients: ${member.clients}`).waitFor();
    await logOf(page, member).getByText(/last (4\d) · commit \1 · applied \1$/).waitFor();
    await endsWith(page, member, term);
  }
  assert.equal(await rowOf(page, other).getByRole("link").getAttribute("href"), other.url);
  for (const figure of [/survives1 more failure3 of 3 voters up, 2 needed/, /^Keys40in/,
    /^Memory[\d.]+ .iBdata: [\d.]+ KiB/, /^Clients1at/, /^Release\d+\.\d+\.\d+version 7/]) {
    await showsFigure(page, figure);
  }
  for (const curve of ["Commands", "Latency", "Sync time"]) {
    await page.getByRole("region", { name: curve }).getByRole("img", { name: /at most [1-9]/ })
      .waitFor();
  }
  await page.getByText(markup).waitFor();
  assert.equal(await page.locator("img").count(), 0);
  assert.doesNotMatch(await page.content(), /secret/);
}

async function showsFailover(page, [leader, own, other], term) {
  await rowOf(page, leader).getByText("no answer").waitFor();
  await rowOf(page, leader).getByText("unknown").waitFor();
  await page.locator("#ring .silent").getByText(`${leader.id}`).waitFor();
  await page.locator("#log li").filter({ hasText: new RegExp(`term ${term}: \\w+`) }).first()
    .waitFor();
  await showsFigure(page, /survivesno more failures2 of 3/);
  for (const member of [own, other]) await endsWith(page, member, term);
  await logOf(page, leader).getByText(/last 4\d · commit 4\d, when it was last heard/).waitFor();
  await logOf(page, leader).locator(".slot:last-child").waitFor();
  await page.locator("#latency-curve .election text").getByText(`term ${term}`).waitFor();
  await page.locator("#latency-curve .leaderless").last().waitFor();
}

async function showsUnknownStore(page, { url }) {
  await showsFigure(page, /^Keysnot known yet/);
  await showsFigure(page, /^Memory[\d.]+ .iBdata: not known yet$/);
  await page.getByText(/^last \d+ · which of them are committed is not known yet$/).waitFor();
  await showsFigure(page, /^Release.*version 7 in force/);
  assert.doesNotMatch(await (await fetch(`${url}metrics`)).text(), /^raftlab_(keys|data_\w+) /m);
}

test("the page follows a cluster whose leader dies", async (context) => {
  const members = await startCluster(context, 3);
  const wrong = [];
  const first = await visit(members[0], wrong);
  const [, leaderId] = await says(first, /Member (\d) leads term \d+\. All members answer/);
  await first.close();
  const leader = members[leaderId - 1];
  const [own, other] = members.filter((each) => each !== leader);
  const client = clientOf(own);
  const before = await visit(own, wrong);
  await showsHealthyCluster(before, [leader, own, other], client);
  await isWellShown(before, "well");

  await kill(leader);
  const [, term] = await says(before,
    new RegExp(`Member [^${leader.id}] leads term (\\d+)\\. Member ${leader.id} does not answer`));
  await before.close();
  await write(client, "b", 3);
  const page = await visit(own, wrong); // this page has not seen the failover
  await showsFailover(page, [leader, own, other], term);
  await isWellShown(page, "failover");

  await kill(other);
  await says(page, new RegExp(`There is no leader\\. .* led term ${term}\\. Members \\d and \\d ` +
    "do not answer\\. 1 of 3.*a majority is 2.*\\s+.*When member \\d or \\d is back"));
  await showsFigure(page, /lacks1 voter1 of 3/);
  await isWellShown(page, "no-leader");

  await kill(own);
  await says(page, /This member does not answer\. The page shows what it said at \d/);
  const links = await page.locator("#summary a").evaluateAll((all) => all.map((each) => each.href));
  assert.deepEqual(links, members.filter((each) => each !== own).map((each) => each.url));
  await isWellShown(page, "silent");

  await start(own);
  await says(page, /There is no leader\./);
  await showsUnknownStore(page, own);
  await isWellShown(page, "restarted");

  await Promise.all([leader, other].map(start));
  await says(page, /All members answer/);
  await showsFigure(page, /^Keys43in/);
  assert.deepEqual(wrong, []);
  await logOf(page, other).getByRole("link").click();
  await page.getByText(`as member ${other.id} sees it`).waitFor();
});

test("tsc finds no mistake in the page's scripts", () => {
  const tsc = join(process.env.PACKAGES, "node_modules", "typescript", "bin", "tsc");
  const { status, stdout, stderr } = spawnSync(process.execPath,
    [tsc, "--project", "src/server/serve/ui"], { encoding: "utf8" });
  assert.equal(status, 0, stdout + stderr);
});
