// No lesson calls it too late falsely: no solution follows a dead end. Each try plays a part of a
// lesson's moves at random times, with random clicks between them.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { worker } from "./support.mjs";

const script = execFileSync("esbuild",
  ["src/laboratory/page/ui/lessons/too-late.ts", "--bundle", "--format=esm"]);
const { TooLate } = await import(`data:text/javascript;base64,${script.toString("base64")}`);
const ask = worker();
const tries = Math.max(30, Number(process.env.RAFTLAB_EFFORT ?? 100) * 0.3);

const command = (to, value) => `propose: {command: SetX=${value}, to: ${to}}`;
// First the moves that lead towards the dead end, then those that come back from near it. A number
// waits for so many milliseconds.
const moves = {
  3: [250, command("B", 20), "heal: all", "crash: B", 500, command("A", 21)],
  4: [45, "crash: B", "restart: B"],
  6: ["crash: B", "heal: all", 400, "crash: A", "restart: B", 400, command("B", 20), "restart: A"],
  9: [40, "crash: L", 400, "restart: L"],
  11: [270, "crash: S5", "restart: S1", 850, command("S1", 20)],
  12: [75, "crash: A", "crash: B", "crash: C", "restart: A", "restart: B", "restart: C"],
  17: [1905, "heal: all"],
  18: [10, "crash: A", "restart: A"],
  19: ["restart: S5", 30, "crash: S1"],
};

const loads = async (text) =>
  JSON.parse(await ask({ what: "load", file: { path: "lesson", text } })).mistakes.length === 0;

async function runOf(text) {
  assert.ok(await loads(text), text);
  return JSON.parse(await ask({ what: "run", facts: 1e6 })).part;
}

// Returns a function that picks one of its items, the same ones for each seed.
function picker(seed) {
  return (items) => {
    seed = (seed * 48271) % 2147483647;
    return items[Math.floor(seed / 7) % items.length];
  };
}

function clickIn({ servers, task }, pick, count) {
  const one = pick(servers);
  const other = pick(servers.filter((each) => each !== one));
  return pick([`crash: ${one}`, `restart: ${one}`, `pause: ${one}`, `resume: ${one}`, "heal: all",
    `cut: ${one} <-> ${other}`, `cut: ${one} -> ${other}`, `cut: ${one} <-> others`,
    command(one, 100 + count), `message: {${one} -> ${other}: takes 300 ms}`,
  ].filter((line) => task.allowed.includes(line.split(":")[0])));
}

// The lesson after these moves. The run skips an impossible click.
async function clicked(lesson, planned, pick) {
  let { scenario } = lesson;
  let time = lesson.task.opens;
  for (const [count, move] of planned.entries()) {
    if (typeof move === "number") {
      time += 1000 * move;
      continue;
    }
    const stray = clickIn(lesson, pick, count);
    for (const action of pick([[move], [move], [move], [stray, move], [move, stray], []])) {
      time += 1000 * pick([0, 1, 2, 3, 5, 7, 10, 40]);
      const acted = [...scenario.matchAll(/- at: (\d+) ms/g)].filter(([, at]) => 1000 * at <= time);
      const step = { time, index: acted.length, action };
      scenario = JSON.parse(await ask({ what: "write", text: scenario, step })).text;
    }
  }
  return runOf(scenario);
}

for (const name of readdirSync("scenarios/course")) {
  const text = readFileSync(`scenarios/course/${name}`, "utf8");
  if (!text.includes("# Too late: ")) continue;
  test(name, async (t) => {
    const lesson = await runOf(text);
    const pick = picker(1);
    const seen = { solved: 0, late: 0 };
    for (let i = 0; i < tries; ++i) {
      const run = await clicked(lesson, moves[parseInt(name, 10)], pick);
      assert.deepEqual(run.failures, [], run.scenario);
      const deadEnd = new TooLate(run).find();
      if (run.task.solved !== null) ++seen.solved;
      if (deadEnd === null || (run.task.solved ?? Infinity) < deadEnd.time) continue;
      assert.equal(run.task.solved, null, `${JSON.stringify(deadEnd)}\n${run.scenario}`);
      ++seen.late;
    }
    t.diagnostic(JSON.stringify(seen));
    assert.ok(seen.late > 0 && seen.solved > 0, "the tries fall on both sides of the dead end");
  });
}
