// The place of a click's step in a scenario. The rest stays as the person wrote it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { worker } from "./support.mjs";

const ask = worker();
const usual = { action: "crash: B", index: 0 };
const write = async (text, step) =>
  JSON.parse(await ask({ what: "write", text, step: { ...usual, ...step } }));
const added = (time) => `  - at: ${time} ms\n    crash: B\n`;

const begin = "servers: 3  # A, B, C\n";
const first = "  # the first\n  - at: 5 ms\n    note: |\n      a\n";
const second = "\n  # the second\n  - after: 3 ms\n    note: b  # after all\n    # about b\n";

const skips = "skip impossible actions: on\n";

for (const [name, text, step, expected] of [
  ["an empty file", "", { time: 1500 }, `${skips}\nsteps:\n${added(1.5)}`],
  ["no steps", begin, { time: 1500 }, `${begin}${skips}\nsteps:\n${added(1.5)}`],
  ["a last line without an end", "servers: 3", { time: 1000 },
    `servers: 3\n${skips}\nsteps:\n${added(1)}`],
  ["steps without any", `steps:\n${begin}`, { time: 1000 }, `steps:\n${added(1)}${begin}${skips}`],
  ["before the first", `${begin}steps:\n${first}${second}`, { time: 2000 },
    `${begin}steps:\n${added(2)}${first}${second}${skips}`],
  ["steps between brackets, with their remarks", "steps: [{at: 5 ms}, # a\n  crash: A]  # b\n",
    { time: 1000 }, `steps:\n${added(1)}  # a\n  - {at: 5 ms}\n  - crash: A  # b\n${skips}`],
  ["after the last, with its remarks", `steps:\n${first}${second}${begin}`,
    { time: 9000, index: 2 }, `steps:\n${first}${second}${added(9)}${begin}${skips}`],
  ["before a step of the same time", `${skips}steps:\n${first}`, { time: 5000 },
    `${skips}steps:\n${added(5)}${first}`],
  ["steps at the edge", "steps:\n- at: 5 ms\n  note: a\n", { time: 6000, index: 1 },
    `steps:\n- at: 5 ms\n  note: a\n- at: 6 ms\n  crash: B\n${skips}`],
  ["a block without a line feed gets none", "steps:\n  - note: |\n      a",
    { time: 1000, index: 1 }, `steps:\n  - note: |-\n      a\n${added(1)}${skips}`],
  ["a key in quotes", `"steps":\n${begin}`, { time: 1000 },
    `"steps":\n${added(1)}${begin}${skips}`],
  ["a run that ends soon ends later", `${skips}until: 70 ms\n`, { time: 60_000 },
    `${skips}until: 1060 ms\n\nsteps:\n${added(60)}`],
  ["a run that skipped nothing skips now", skips.replace(": on", ": off"), { time: 1000 },
    `${skips}\nsteps:\n${added(1)}`],
]) {
  test(name, async () => {
    const written = await write(text, step);
    assert.equal(written.text, expected);
    const { line, lines } = written;
    const its = written.text.split("\n").slice(line - 1, line - 1 + lines);
    assert.match(its.join("\n"), /^ *- at: .*\n *crash: B$/);
  });
}

test("a step within an instant says how many of its events come first", async () => {
  const { text, lines } = await write(`${skips}steps:\n`, { time: 1000, afterEvents: 0 });
  assert.equal(text, `${skips}steps:\n  - at: 1 ms\n    after events: 0\n    crash: B\n`);
  assert.equal(lines, 3);
});

test("a step that counts from the one before goes on doing so", async () => {
  const { text } = await write(`${skips}steps:\n${first}${second}`, { time: 7000, index: 1 });
  assert.equal(text,
    `${skips}steps:\n${first}  - at: 7 ms\n    meanwhile: on\n    crash: B\n${second}`);
});

test("a text that a new line would change or break has no place for a step", async () => {
  for (const text of ["{steps: [crash: A]}\n", "  servers: 3\n",
    "servers: 3\n...\n", "until: |\n  1 ms\nservers: 3\n"]) {
    assert.equal(await write(text, { time: 1000 }), null, text);
  }
});
