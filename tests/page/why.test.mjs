// The panel Why of a page without a core: its questions fit the moment, and so does an entry's.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";
import { runsIn } from "./looking.mjs";
import { open, write } from "./support.mjs";

const script = execFileSync("esbuild", ["--bundle", "--log-level=warning"], { encoding: "utf8",
  input: `
    import { Replay } from "./src/page/ui/replay";
    import { questionsAt, why } from "./src/page/ui/why";
    globalThis.moments = function* (run) {
      const replay = new Replay(run);
      for (const place of run.facts.keys()) {
        replay.seek(place);
        yield { run, place, servers: replay.servers, selected: null };
      }
    };
    Object.assign(globalThis, { questionsAt, why });` });

async function inPage(act) {
  const file = await write("challenge/3-leader-failure");
  const page = await open(file);
  await page.evaluate(script);
  const result = await page.evaluate(act, (await runsIn(file))[0]);
  await page.close();
  return result;
}

test("at no fact does a question deny that a leader leads", async () => {
  const offered = await inPage((run) => Array.from(globalThis.moments(run), (moment) => ({
    leaders: run.servers.filter((_, at) =>
      moment.servers[at].role === "leader" && moment.servers[at].running === "up"),
    questions: globalThis.questionsAt(moment).map(({ question }) => question),
  })));
  assert.ok(offered.some(({ leaders }) => leaders.length === 2));
  for (const { leaders, questions } of offered) {
    for (const name of leaders) assert.ok(!questions.includes(`Why is ${name} not leader?`));
    assert.equal(questions.includes("Why is there no leader?"), leaders.length === 0);
  }
});

test("the question about an entry tells it from the leader's at that index", async () => {
  const said = await inPage((run) => {
    const all = new Set();
    for (const moment of globalThis.moments(run)) {
      for (const [server, { log }] of moment.servers.entries()) {
        if (!log?.[2]) continue;
        const panel = globalThis.why(() => panel.show(moment));
        panel.askAboutEntry(moment, server, 2);
        const [heading, first] = panel.element.querySelector(".in").children;
        all.add(`${log[2].term}: ${heading.textContent} ${first.textContent}`);
      }
    }
    return [...all].join("\n");
  });
  assert.match(said, /^1: Why is entry 2 not committed\? Entry 2\^1 is on A/m);
  assert.match(said,
    /^1: Is entry 2 of term 1 committed\? It is not committed: an entry of term 2/m);
  assert.match(said, /^2: Is entry 2 of term 2 committed\? It is committed\./m);
  assert.doesNotMatch(said, /^1: .*(2\^2|It is committed)/m);
});
