// A member's page in states that a real cluster shows too briefly or too rarely. The files come
// from a real member, and the test changes its page.json.
import assert from "node:assert/strict";
import { test } from "node:test";
import { isWellShown, markup, says, startCluster, visit } from "./member-support.mjs";

/** A follower that has committed and applied its log, whose last entries have these terms. */
const follower = (id, lastIndex, newestTerms, more = {}) => ({
  id, address: `db${id}:8001`, voter: true, answers: true, role: "follower", term: 2, lag: 0,
  applied: lastIndex, diskBytes: 1, freeBytes: 1, problem: null, knownVersion: 2, allowedVersion: 2,
  diverged: false, clientAddress: `db${id}:7001`, httpAddress: `db${id}:7101`,
  commitIndex: lastIndex, lastIndex, newestTerms, ...more,
});
const silent = { answers: false, role: null, term: null, lag: null, applied: null };
const ones = Array(32).fill(1);

/** Each row of the logs: a term and a, c or u for applied, committed or not; _ for no entry. */
const logsOf = (page) => page.locator("#logs .cells").evaluateAll((rows) => rows.map((row) =>
  [...row.children].map(({ classList, textContent }) => {
    if (!classList.contains("e")) return textContent || "_";
    return (textContent || "?") + (["a", "c"].find((each) => classList.contains(each)) ?? "u");
  }).join(" ")));

const states = {
  async "entries are aligned by index, with their states"(page, show) {
    await show({ members: [follower(1, 4, [1, 1, 2, 2], { commitIndex: 3, applied: 2, lag: 1 }),
      follower(2, 1, [1]), follower(3, 3, [1, 1, 1], { ...silent, commitIndex: 2 }),
      follower(4, 0, []), follower(5, null, null, { httpAddress: null, clientAddress: null })] });
    assert.deepEqual(await logsOf(page), ["1a 1a 2c 2u", "1a _ _ _", "1c 1c 1u _", "_ _ _ _", ""]);
    await page.getByText("last 4 · commit 3 · applied 2 · 1 behind").waitFor();
    await page.getByText("It has not reported its entries.").waitFor();
    assert.equal(await page.getByRole("link", { name: "Member 5" }).count(), 0);
  },

  async "the end of a log that is far behind stays in sight"(page, show) {
    await show({ members: [follower(1, 2_000_000, ones.map(() => 2)),
      follower(2, 1_999_998, ones.map(() => 2)), follower(3, 1500, ones, { lag: 1_998_500 })] });
    await isWellShown(page, "far-behind");
    const [first, second, third] = await logsOf(page);
    assert.match(first, /^(1a )+⋯( 2a){3,}$/);
    assert.match(second, /^(1a )+⋯( 2a)+ _ _$/);
    assert.match(third, /^(1a )+⋯( _)+$/);
    const labels = await page.locator("#indexes span").allTextContents();
    assert.deepEqual([labels[0], labels.at(-1)], ["1,500", "2,000,000"]);
  },

  async "during an election it names the lost leader, and what comes next"(page, show) {
    const members = [follower(1, 1, [1]), follower(2, 1, [1], silent), follower(3, 1, [1])];
    const leaders = [{ age: 9000, term: 1, leader: 2, elected: false },
      { age: 100, term: 1, leader: null, elected: false }];
    const history = { points: [], leaders };
    await show({ members, leader: null }, { awaitsElection: true, history });
    await says(page, /Member 2 led term 1, and does not answer\.\s+A majority answers, so it/);
  },

  async "learners count for no majority"(page, show) {
    const members = [1, 2, 3, 4, 5, 6].map((id) =>
      follower(id, 1, [1], id === 6 ? { voter: false } : id > 1 ? silent : {}));
    await show({ members, leader: null }, { noQuorum: "1 of 5 voters answers." });
    await says(page, /When 2 of the members 2, 3, 4 and 5 are back/);
    await page.locator("#figures").getByText("1 of 5 voters up, 3 needed").waitFor();
  },

  async "five minutes of 25 members fit, and foreign text stays text"(page, show) {
    const members = Array.from({ length: 25 }, (_, i) => follower(i + 1, 100 * (i + 1),
      ones.map(() => 12_345), { problem: i === 1 ? markup : null, address: markup.repeat(3) }));
    const points = Array.from({ length: 299 }, (_, i) => ({ age: 1000 * (298 - i), length: 1000,
      commands: 500 * i, latency: i === 200 ? 5e6 : 40, sync: i % 9 === 0 ? 900 : null }));
    const leaders = [400_000, 100_000, 99_000].map((age, i) =>
      ({ age, term: i + 2, leader: 1, elected: true }));
    await show({ members }, { history: { points, leaders } });
    await isWellShown(page, "crowded");
    await page.getByRole("img", { name: "The last 5 minutes: at most 5 s, 2 elections" }).waitFor();
    assert.deepEqual(await page.locator("#sync-curve .election text").allTextContents(),
      ["", "term 4"]);
    await page.getByText(`Member 2 says: ${markup}`).waitFor();
    assert.equal(await page.locator("img").count(), 0);
  },

  async "a link keeps the focus while its row changes"(page, show) {
    await show({ members: [follower(1, 1, [1]), follower(2, 1, [1])] });
    await page.locator("#logs a").focus();
    await show({ members: [follower(1, 2, [1, 1]), follower(2, 2, [1, 1])] });
    assert.equal(await page.locator("#logs a:focus").count(), 1);
  },

  async "a member that no cluster has added says so"(page, show) {
    await show({ id: 0, members: [], leader: null, problem: "No cluster has admitted it." });
    await says(page, /There is no leader\. No cluster has admitted it\.$/);
  },
};

test("states of the page", async (context) => {
  const [member] = await startCluster(context, 1);
  const wrong = [];
  const page = await visit(member, wrong);
  await says(page, /Member 1 leads/);
  const real = await (await fetch(`${member.url}page.json`)).json();
  let reply = { json: real };
  await page.route("**/page.json", (route) => route.fulfill(reply));
  let shown = 0;
  const show = async (status, more = {}) => {
    const figures = { ...real.figures, release: `state ${++shown}` };
    reply = { json: { ...real, ...more, figures, status: { ...real.status, ...status } } };
    await page.getByText(figures.release, { exact: true }).waitFor();
  };
  for (const [name, check] of Object.entries(states)) {
    await context.test(name, () => check(page, show));
  }
  assert.deepEqual(wrong, []);
  reply = { status: 503 };
  await says(page, /This member is loading its data/);
});
