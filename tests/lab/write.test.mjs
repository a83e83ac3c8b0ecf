// The place of a click's step in a scenario. The rest stays as the person wrote it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { worker } from "./support.mjs";

const ask = worker();
const usual = { actions: ["crash: B"], acted: [] };
const write = async (text, step) =>
  JSON.parse(await ask({ what: "write", text, step: { ...usual, ...step } }));
const added = (time) => `  - at: ${time} ms\n    crash: B\n`;

const begin = "servers: 3  # A, B, C\n";
const first = "  # the first\n  - at: 5 ms\n    note: |\n      a\n";
const second = "\n  # the second\n  - after: 3 ms\n    note: b  # after all\n    # about b\n";

for (const [name, text, step, expected] of [
  ["an empty file", "", { time: 1500 }, `steps:\n${added(1.5)}`],
  ["no steps", begin, { time: 1500 }, `${begin}\nsteps:\n${added(1.5)}`],
  ["a last line without an end", "servers: 3", { time: 1000 }, `servers: 3\n\nsteps:\n${added(1)}`],
  ["steps without any", `steps:\n${begin}`, { time: 1000 }, `steps:\n${added(1)}${begin}`],
  ["before the first", `${begin}steps:\n${first}${second}`, { time: 2000 },
    `${begin}steps:\n${added(2)}${first}${second}`],
  ["between two: the second waits for what is left", `steps:\n${first}${second}`,
    { time: 7000, acted: [0] },
    `steps:\n${first}${added(7)}${second.replace("3 ms", "1 ms")}`],
  ["after the last, with its remarks", `steps:\n${first}${second}${begin}`,
    { time: 9000, acted: [5000, 8000] }, `steps:\n${first}${second}${added(9)}${begin}`],
  ["the time in an `at` counts, not that of a fact", "steps:\n  - at: 5 ms\n    expect: A is up\n",
    { time: 4000, acted: [0] }, `steps:\n${added(4)}  - at: 5 ms\n    expect: A is up\n`],
  ["steps at the edge", "steps:\n- at: 5 ms\n  note: a\n", { time: 6000, acted: [5000] },
    "steps:\n- at: 5 ms\n  note: a\n- at: 6 ms\n  crash: B\n"],
  ["a block without a line feed gets none", "steps:\n  - note: |\n      a",
    { time: 1000, acted: [0] }, `steps:\n  - note: |-\n      a\n${added(1)}`],
  ["a key in quotes", `"steps":\n${begin}`, { time: 1000 }, `"steps":\n${added(1)}${begin}`],
  ["a run that ends soon ends later", `${begin}until: 70 ms\n`, { time: 60_000 },
    `${begin}until: 1060 ms\n\nsteps:\n${added(60)}`],
]) {
  test(name, async () => {
    const written = await write(text, step);
    assert.equal(written.text, expected);
    const { line, lines } = written;
    const its = written.text.split("\n").slice(line - 1, line - 1 + lines);
    assert.match(its.join("\n"), /^ *- at: .*\n *crash: B$/);
  });
}

test("a new outcome of a message replaces its old one", async () => {
  const settle = (fate) => ({ time: 4999, acted: [], actions: [`message: {A -> B: ${fate}}`] });
  const { text } = await write(begin, settle("is lost"));
  const again = await write(text, { ...settle("takes 7 ms"), acted: [4999] });
  assert.equal(again.text, text.replace("is lost", "takes 7 ms"));
  assert.equal(again.gone, 2);
});

test("steps in one line have no place for another", async () => {
  assert.equal(await write("steps: [{at: 5 ms, note: a}]\n", { time: 1000 }), null);
});

test("a text that a new line would change or break has no place for a step", async () => {
  for (const text of ["steps: [crash: A]\n", "about: |+\n  a\n", "  servers: 3\n",
    "servers: 3\n...\n", "until: |\n  1 ms\nservers: 3\n"]) {
    assert.equal(await write(text, { time: 1000 }), null, text);
  }
});
