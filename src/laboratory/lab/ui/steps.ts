// Writes a new step into the text of a scenario, at its time. Everything else stays unchanged,
// except for two times: a step `after` the new one counts from there, and the run ends later.
import { isMap, isScalar, isSeq, type Node, type Pair, type Scalar } from "yaml";
import { documentsOf, isEmpty, normalized } from "./documents";
import { isBlock, textOf } from "./scalars";

export interface Step {
  /** Microseconds. It acts after all steps that have acted by then. */
  time: number;
  /** The lines of its actions: "crash: B". */
  actions: string[];
  /** The times of the scenario's steps, as far as the facts show them. */
  acted: number[];
}

export interface Written {
  text: string;
  /** The first line of the new step, from 1, and how many there are. */
  line: number;
  lines: number;
  /** The number of lines replaced: an old step for the same messages. */
  gone: number;
}

interface Edit {
  from: number;
  to: number;
  text: string;
}

/** The shortest time from the last action to the end of a run. */
const rest = 1_000_000;

const units: Record<string, number> = { us: 1, "µs": 1, ms: 1e3, s: 1e6, min: 6e7 };

/** The microseconds in "13.1 ms", or null if it is not a time. */
function timeIn(node: Node | null): number | null {
  if (!node || !isScalar(node)) return null;
  const [, count, unit] = /^\s*([\d.]+)\s*(us|µs|ms|s|min)\s*$/.exec(String(node.value)) ?? [];
  return unit === undefined ? null : Math.round(Number(count) * units[unit]!);
}

const written = (time: number): string => `${time / 1000} ms`;

/** null if the map does not have the key. */
function valueOf(map: Node | null, key: string): Pair | null {
  if (!isMap(map)) return null;
  return map.items.find((pair) => isScalar(pair.key) && pair.key.value === key) ?? null;
}

function scalarsIn(node: Node | null): Scalar[] {
  if (!node || isEmpty(node)) return [];
  if (isScalar(node)) return [node];
  if (isSeq(node)) return node.items.flatMap(scalarsIn);
  return isMap(node) ? node.items.flatMap(({ key, value }) => [key, value].flatMap(scalarsIn)) : [];
}

/** The keys and values of a text, except those between two offsets. null if it has a mistake. */
function wordsOf(text: string, from = 0, to = 0): string | null {
  const [first, second] = documentsOf(text);
  if (second || first?.errors.length) return null;
  const outside = scalarsIn(first?.contents ?? null)
    .filter(({ range: [start] }) => start < from || start >= to);
  return JSON.stringify(outside.map((each) => textOf(each, text)));
}

// A block at the end of a text may have no line feed. With `|-` it gets none when a line follows.
function sealed(text: string): string {
  const last = scalarsIn(documentsOf(text)[0]?.contents ?? null).at(-1);
  if (!last || !isBlock(last) || textOf(last, text).endsWith("\n")) return text;
  const header = last.range[0] + 1;
  return text.slice(0, header) + text.slice(header).replace(/^[-+]?(\d?)[-+]?/, "$1-");
}

/** null if the steps are not on separate lines, or if a new line would change another value. */
export function write(given: string, step: Step): Written | null {
  const whole = normalized(given);
  const text = whole.endsWith("\n") ? whole : sealed(whole);
  const root = documentsOf(text)[0]?.contents ?? null;
  if (root && !isEmpty(root) && (!isMap(root) || root.flow)) return null;
  const until = valueOf(root, "until")?.value ?? null;
  const end = timeIn(until);
  const later: Edit[] = !until || end === null || end >= step.time + rest ? []
    : [{ from: until.range[0], to: until.range[1], text: written(step.time + rest) }];
  const steps = valueOf(root, "steps");
  if (!steps) return begun(text, step, later, null);
  const { value } = steps;
  if (!value) return null;
  if (isEmpty(value)) return begun(text, step, later, steps.key);
  if (!isSeq(value) || value.flow) return null;
  return among(text, value.items, steps.key, step, later);
}

// Writes the first step.
function begun(text: string, step: Step, later: Edit[], key: Node | null): Written | null {
  const at = key ? lineEnd(text, key.range[1]) : text.length;
  const gap = at === 0 || text.charAt(at - 1) === "\n" ? "" : "\n";
  const head = key ? gap : `${gap}${text === "" ? "" : "\n"}steps:\n`;
  return edited(text, at, head, stepText(step, "  ", " "), later);
}

function among(
  text: string, items: Node[], key: Node, step: Step, later: Edit[],
): Written | null {
  const times = timesOf(items, step.acted);
  let index = times.findIndex((time) => time > step.time);
  if (index < 0) index = times.length;
  const first = items[0]!;
  const start = text.lastIndexOf("\n", first.range[0] - 1) + 1;
  const dash = /^(\s*)-(\s+)/.exec(text.slice(start, first.range[0] + 1));
  if (!dash) return null;
  const [, indent, gap] = dash;
  const before = items[index - 1];
  const at = before ? endOf(text, before, indent!) : lineEnd(text, key.range[0]);
  const added = stepText(step, indent!, gap!);
  const old = before ? text.slice(text.lastIndexOf("\n", before.range[0]) + 1, at) : "";
  if (settles(old) !== "" && settles(old) === settles(added)) {
    return edited(text, at - old.length, "", added, later, old);
  }
  const since = times[index - 1] ?? 0;
  const next = items[index];
  const wait = next && !repeats(next) ? valueOf(next, "after")?.value ?? null : null;
  const left = timeIn(wait);
  if (wait && left !== null) {
    later.push({ from: wait.range[0], to: wait.range[1],
      text: written(Math.max(0, since + left - step.time)) });
  }
  const glue = text.charAt(at - 1) === "\n" ? "" : "\n";
  return edited(text, at, glue, added, later);
}

const stepText = ({ time, actions }: Step, indent: string, gap: string): string =>
  [`${indent}-${gap}at: ${written(time)}`, ...actions.map((each) => `${indent} ${gap}${each}`)]
    .map((line) => `${line}\n`).join("");

// "12.3 ms A -> B" for a step that only decides about the messages of that link.
const settles = (step: string): string =>
  /^\s*- +at: (.+)\n\s+message: \{(\w+ -> \w+): [^:{}]+\}\n$/.exec(step)?.slice(1).join(" ") ?? "";

function edited(
  text: string, at: number, glue: string, added: string, later: Edit[], old = "",
): Written | null {
  const applied = (edits: Edit[]): string => edits.sort((a, b) => b.from - a.from)
    .reduce((all, each) => all.slice(0, each.from) + each.text + all.slice(each.to), text);
  const edit = { from: at, to: at + old.length, text: glue + added };
  const result = applied([...later, edit]);
  const kept = wordsOf(applied([edit]), at, at + edit.text.length);
  if (kept !== wordsOf(text, at, edit.to) || wordsOf(result) === null) return null;
  const before = text.slice(0, at) + glue;
  return {
    text: result,
    line: before.split("\n").length, lines: added.split("\n").length - 1,
    gone: Math.max(0, old.split("\n").length - 1),
  };
}

/** Whether the step repeats. Then later steps do not wait for it. */
const repeats = (item: Node): boolean =>
  ["every", "each time"].some((key) => valueOf(item, key) !== null);

// The times of the steps that have acted. Times in the text are exact; facts have the others, such
// as those that the seed drew from a range.
function timesOf(items: Node[], acted: number[]): number[] {
  let before = 0;
  return items.slice(0, acted.length).map((item, i) => {
    const at = timeIn(valueOf(item, "at")?.value ?? null);
    const after = timeIn(valueOf(item, "after")?.value ?? null);
    if (repeats(item)) return before;
    const waits = ["at", "after", "when"].some((key) => valueOf(item, key));
    const told = waits ? acted[i]! : before;
    return (before = at ?? (after === null ? Math.max(before, told) : before + after));
  });
}

/** The beginning of the next line, or the end of the text. */
function lineEnd(text: string, from: number): number {
  const end = text.indexOf("\n", from);
  return end < 0 ? text.length : end + 1;
}

// Includes remarks with more indentation than the dash, because they are about this step.
function endOf(text: string, item: Node, indent: string): number {
  const end = item.range[1];
  let at = text.charAt(end - 1) === "\n" ? end : lineEnd(text, end);
  for (;;) {
    const next = lineEnd(text, at);
    const remark = /^(\s*)#/.exec(text.slice(at, next));
    if (!remark || remark[1]!.length <= indent.length) return at;
    at = next;
  }
}
