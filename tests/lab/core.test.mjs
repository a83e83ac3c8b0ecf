// The core in WebAssembly does and says what the terminal's program does and says.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { gunzipSync } from "node:zlib";
import { told, worker } from "./support.mjs";

const folder = mkdtempSync(join(tmpdir(), "raftlab-lab-"));
after(() => rmSync(folder, { recursive: true }));

// The runs of these scenarios as JSON text, as the program writes them for a page.
function recorded(seed, scenarios) {
  const page = join(folder, `${seed}.html`);
  // Exit code 1: an expectation failed, as some do with another seed.
  const { status } = spawnSync(process.env.RAFTLAB,
    ["run", ...scenarios, "--seed", seed, "--html", page], { encoding: "utf8" });
  assert.ok(status === 0 || status === 1, `exit code ${status}`);
  const [, packed] = /id="runs">([^<]*)/.exec(readFileSync(page, "utf8"));
  return gunzipSync(Buffer.from(packed, "base64")).toString();
}

test("200 runs are the same as in the terminal, to the byte", async () => {
  const ask = worker();
  let count = 0;
  // With one seed, all that ship. One in `failures` takes as long as all others.
  let scenarios = ["scenarios"];
  for (let seed = 1; count < 200; ++seed) {
    const all = recorded(String(seed), scenarios);
    scenarios = readdirSync("scenarios").filter((name) => name !== "failures")
      .map((name) => join("scenarios", name));
    let end = 0; // of the run before, in `all`
    for (const { path, scenario } of JSON.parse(all).runs) {
      // At the end, the seed moves no line.
      const seeded = /^seed: \d+/m.test(scenario) ? scenario.replace(/^seed: \d+/m, `seed: ${seed}`)
        : `${scenario}seed: ${seed}\n`;
      const file = { path, text: seeded };
      assert.deepEqual(JSON.parse(await ask({ what: "load", file })).mistakes, [], path);
      const text = await ask({ what: "run", facts: 1e6 });
      const run = text.slice('{"over":true,"part":'.length, -1)
        .replace(JSON.stringify(seeded), () => JSON.stringify(scenario));
      assert.ok(text.startsWith('{"over":true'), path);
      // Without a rule, a leader commits what it does not in the terminal.
      const isMutant = scenario.includes("\n# Mutant: ");
      const begin = all.indexOf(run, end);
      assert.equal(begin === -1, isMutant, `${path}, seed ${seed}`);
      if (!isMutant) end = begin + run.length;
      ++count;
    }
  }
});

test("mistakes have the same place and words as in the terminal", async () => {
  const ask = worker();
  const cases = readFileSync("src/laboratory/scenario/language/mistakes_test.txt", "utf8")
    .split(/^== /m);
  let differ = 0;
  for (const each of cases.slice(1)) {
    const [name, ...lines] = each.split("\n");
    const text = lines.filter((line) => line !== "" && !line.startsWith("-> "));
    const expected = lines.filter((line) => line.startsWith("-> "));
    const file = { path: name, text: text.map((line) => `${line}\n`).join("") };
    const { mistakes, warnings } = JSON.parse(await ask({ what: "load", file }));
    const said = told(mistakes) || told(warnings, "warning: ");
    const wanted = expected.map((line) => `${line}\n`).join("");
    if (said === wanted) continue;
    ++differ;
    console.log(`${name}: ${said}  expected ${wanted}`);
  }
  assert.equal(differ, 0);
});

test("why gives the answer of `raftlab why`", async () => {
  const ask = worker();
  const path = "scenarios/challenge/3-leader-failure.yaml";
  await ask({ what: "load", file: { path, text: readFileSync(path, "utf8") } });
  const { part } = JSON.parse(await ask({ what: "run", facts: 1e6 }));
  const condition = "there is a leader";
  for (const place of [0, part.facts.length - 1]) {
    const reply = JSON.parse(await ask({ what: "why", place, condition }));
    const time = `${part.facts[place].time} us`;
    const words = execFileSync(process.env.RAFTLAB, ["why", path, "--at", time, condition],
      { encoding: "utf8" }).replace(/\s+/g, " ");
    assert.equal(reply.time, part.facts[place].time);
    assert.ok(reply.answer.length > 0);
    for (const sentence of reply.answer) {
      assert.ok(words.includes(sentence), `${words}\n${sentence}`);
    }
  }
  const { wrong } = JSON.parse(await ask({ what: "why", place: 0, condition: "X leads" }));
  assert.match(wrong, /X/);
});

// The samples of `raftlab measure`: times in microseconds, counts in thousandths.
function measured(path, seeds) {
  const csv = join(folder, "samples.csv");
  execFileSync(process.env.RAFTLAB, ["measure", path, "--seeds", seeds, "--csv", csv]);
  const [, ...lines] = readFileSync(csv, "utf8").trim().split("\n");
  return lines.map((line) => {
    const [name, seed, at, result, value, unit] = line.split(",");
    const [start, amount] = [at, value].map((text) => Math.round(1000 * Number(text)));
    return { name, seed, at: start, hasEnded: result === "ended", value: amount, unit };
  });
}

for (const name of ["figure-16", "split-votes", "pre-vote"]) {
  test(`measure/${name} has the samples of \`raftlab measure\``, async () => {
    const path = `scenarios/measure/${name}.yaml`;
    const samples = measured(path, "1..20");
    const [ask, other] = [worker(), worker()];
    const file = { path, text: readFileSync(path, "utf8") };
    for (const each of [ask, other]) await each({ what: "load", file });
    await ask({ what: "measure", runs: 7 });
    const { runs, curves } = JSON.parse(await ask({ what: "measure", runs: 13 }));
    assert.equal(runs, 20);
    assert.equal(new Set(samples.map((each) => each.name)).size, curves.length);
    for (const [measure, curve] of curves.entries()) {
      const all = samples.filter((each) => each.name === curve.name);
      const ended = all.filter((each) => each.hasEnded);
      assert.deepEqual([curve.count, curve.neverEnded], [all.length, all.length - ended.length]);
      const values = ended.map(({ value }) => value).sort((a, b) => a - b);
      const ranks = Array.from({ length: 100 }, (_, i) => Math.ceil((all.length * (i + 1)) / 100));
      assert.deepEqual(curve.percentiles,
        ranks.filter((rank) => rank <= values.length).map((rank) => values[rank - 1]));
      for (const { value, unit } of ended) {
        const { seed, time } = JSON.parse(await ask({ what: "measured", measure, value }));
        const first = ended.find((each) => each.value === value);
        assert.equal(seed, first.seed);
        assert.ok(unit === "ms" ? time === first.at + value : time >= first.at);
      }
      // Another core, such as one that has started anew, finds the run as well.
      const last = { what: "measured", measure, value: values.at(-1) };
      assert.equal(await other(last), await ask(last));
    }
  });
}

test("a control character in a mistake gives valid JSON", async () => {
  const file = { path: "mine", text: 'servers: 3\n"a\\x01b": 1\n' };
  const { mistakes } = JSON.parse(await worker()({ what: "load", file }));
  assert.equal(mistakes.length, 1);
  assert.ok(mistakes[0].message.includes("a\x01b"), mistakes[0].message);
});

test("a file with a mistake leaves the run before as it was", async () => {
  const ask = worker();
  const load = (text) => ask({ what: "load", file: { path: "mine", text } });
  await load("servers: 3\n");
  await ask({ what: "run", facts: 10 });
  assert.equal(JSON.parse(await load("servers: many\n")).mistakes.length, 1);
  assert.equal(JSON.parse(await ask({ what: "run", facts: 10 })).part.scenario, "servers: 3\n");
  assert.equal(await ask({ what: "print" }), "servers: [A, B, C]\n");
});
