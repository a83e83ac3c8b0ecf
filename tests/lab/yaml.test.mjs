// The lab and the terminal parse YAML with different libraries. These are texts about which the
// libraries disagree. Each has one meaning in both programs, or both refuse it.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { gunzipSync } from "node:zlib";
import { worker } from "./support.mjs";

const folder = mkdtempSync(join(tmpdir(), "raftlab-yaml-"));
after(() => rmSync(folder, { recursive: true }));
const [path, page] = ["mine.yaml", "mine.html"].map((name) => join(folder, name));
const ask = worker();

// Both return the run without the scenario's text, or the messages about the mistakes.
function inTerminal(text) {
  writeFileSync(path, text);
  const { status, stderr } = spawnSync(process.env.RAFTLAB,
    ["run", path, "--html", page], { encoding: "utf8" });
  if (status !== 0 && status !== 1) return { said: stderr.replace(/\s+/g, " ") };
  const [, packed] = /id="runs">([^<]*)/.exec(readFileSync(page, "utf8"));
  const { runs: [run] } = JSON.parse(gunzipSync(Buffer.from(packed, "base64")));
  return { run: { ...run, scenario: "" } };
}

async function inLab(text) {
  const { mistakes } = JSON.parse(await ask({ what: "load", file: { path, text } }));
  if (mistakes.length > 0) return { said: mistakes[0].message };
  const { part } = JSON.parse(await ask({ what: "run", facts: 1e6 }));
  return { run: { ...part, scenario: "" }, printed: await ask({ what: "print" }) };
}

const proposal = "steps:\n  - when: there is a leader\n    propose: ";
const nested = (depth) => `expect: ${"[".repeat(depth)}A is up${"]".repeat(depth)}\n`;

// A text, and the same scenario in words that leave no doubt.
for (const [name, text, plain] of [
  ["a pair in brackets", "steps: [crash: A]\n", "steps:\n  - crash: A\n"],
  ["a control character", 'title: "a\\eb"\n', 'title: "a\\u001bb"\n'],
  ["raw control characters", "title: a\x04\0b\n", 'title: "a\\u0004\\u0000b"\n'],
  ["escapes above ASCII", 'title: "a\\_b\\Nc"\n', "title: a\u00a0b\u0085c\n"],
  ["a surrogate pair", 'title: "\\ud83d\\ude00"\n', "title: 😀\n"],
  ["no escapes in single quotes", "title: '\\ud83d\\ude00'\n", 'title: "\\\\ud83d\\\\ude00"\n'],
  ["an escaped apostrophe", 'title: "it\\\'s"\n', "title: it's\n"],
  ["an empty line after an escaped break", 'about: "a\\\n\n  b"\n', 'about: "a\\nb"\n'],
  ["a block without a line feed", `${proposal}|\n      Setx=1`, `${proposal}Setx=1\n`],
  ["a block with a line feed", `${proposal}|\n      Setx=1\n`, `${proposal}"Setx=1\\n"\n`],
  ["a folded block without a line feed", "about: >+\n  a\n  b", "about: a b\n"],
  ["a block that ends in blanks", "about: |2\n  a\n   ", 'about: "a\\n "\n'],
  ["brackets without indentation", "servers: [\nA,\nB\n]\n", "servers: 2\n"],
  ["brackets below their key", "servers:\n[A, B]\n", "servers: 2\n"],
  ["quotes without indentation", 'title: "a\nb"\n', "title: a b\n"],
  ["a question in braces", "steps: [{note: why?}]\n", "steps:\n  - note: why?\n"],
  ["an explicit key", "? servers\n: 2\n", "servers: 2\n"],
  ["a remark without a blank", "servers: [A,#a\n  B]#b\n", "servers: 2\n"],
  ["tabs on an empty line and before a remark", "servers: 2\n\t\n\t# two\nseed: 7\n",
    "servers: 2\nseed: 7\n"],
  ["a tab before a value", "title:\n\ta\nservers: 2\n", "title: a\nservers: 2\n"],
  ["a directive without dashes", "%YAML 1.2\nservers: 2\n", "servers: 2\n"],
  ["a byte order mark and CRLF", "\ufeffabout: |\r\n  a\r\n", 'about: "a\\n"\n'],
  ["lines that end in CR", "# a\rservers: 2\rtitle: a\r", "servers: 2\ntitle: a\n"],
]) {
  test(name, async () => {
    const [lab, expected] = [await inLab(text), await inLab(plain)];
    assert.equal(lab.said ?? expected.said, undefined);
    assert.equal(lab.printed, expected.printed);
    assert.deepEqual(inTerminal(text), { run: lab.run });
  });
}

for (const [name, text, words] of [
  ["half of a surrogate pair", 'title: "\\ud83d"\n', "no character of Unicode"],
  ["a character beyond Unicode", 'title: "\\U00110000"\n', "no character of Unicode"],
  ["an item on the line of its key", "expect: - A is up\n", "needs a line of its own"],
  ["a key without a colon", "steps\nservers: 3\n", "has no key"],
  ["a tab before a key", "\tservers: 3\n", "indented with a tab"],
  ["an empty item", "servers: [A,, C]\n", "nothing"],
  ["NULL", "servers: [NULL]\n", "nothing"],
  ["an open quote after a byte order mark", '\ufefftitle: "a\n', "never closes"],
  ["a tag", "steps: !!omap [crash: A]\n", "tags such as"],
  ["a later YAML", "%YAML 2.0\n---\nservers: 3\n", "version too large"],
  ["the deepest lists", nested(497), "expected"],
  ["lists that are too deep", nested(5000), "nested too deeply"],
]) {
  test(`both refuse ${name}`, async () => {
    const { said } = await inLab(text);
    assert.ok(said?.includes(words), said);
    const terminal = inTerminal(text).said;
    assert.ok(terminal?.includes(said), `${terminal}\n${said}`);
  });
}

test("only a remark may have bytes that are not UTF-8", () => {
  assert.match(inTerminal(Buffer.from("title: caf\xe9\n", "latin1")).said, /is not UTF-8/);
  assert.ok(inTerminal(Buffer.from("servers: 3  # caf\xe9\n", "latin1")).run);
});
