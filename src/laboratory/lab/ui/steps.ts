// Writes a new step into the text of a scenario, at its moment. Everything else stays unchanged,
// except that the run ends later, and that it skips what the new step makes impossible.
import { isMap, isScalar, isSeq, type Node, type Pair, type Scalar } from "yaml";
import { documentsOf, isEmpty, normalized } from "./documents";
import { isBlock, textOf } from "./scalars";

/** An action, and the result of Lab::spot() for its moment. Times are microseconds. */
export interface Step {
  /** "crash: B" */
  action: string;
  time: number;
  /** Its place among the steps. */
  index: number;
  /** Absent: it follows all events of its time. */
  afterEvents?: number;
}

export interface Written {
  text: string;
  /** The first line of the new step, from 1, and how many there are. */
  line: number;
  lines: number;
}

interface Edit {
  from: number;
  to: number;
  text: string;
}

/** The shortest time from the last action to the end of a run. */
const rest = 1_000_000;
const skips = "skip impossible actions";

const units: Record<string, number> = { us: 1, "µs": 1, ms: 1e3, s: 1e6, min: 6e7 };

/** The microseconds in "13.1 ms", or null if it is not a time. */
function timeIn(node: Node | null): number | null {
  if (!node || !isScalar(node)) return null;
  const [, count, unit] = /^\s*([\d.]+)\s*(us|µs|ms|s|min)\s*$/.exec(String(node.value)) ?? [];
  return unit === undefined ? null : Math.round(Number(count) * units[unit]!);
}

const written = (time: number): string => `${time / 1000} ms`;

/** null if the map does not have the key. */
function valueOf(map: Node | null | undefined, key: string): Pair | null {
  if (!map || !isMap(map)) return null;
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

// The text with the setting that skips. null if that would change another value.
function skipping(text: string): string | null {
  const root = documentsOf(text)[0]?.contents ?? null;
  if (root && !isEmpty(root) && (!isMap(root) || root.flow)) return null;
  const range = valueOf(root, skips)?.value?.range;
  if (range) return `${text.slice(0, range[0])}on${text.slice(range[1])}`;
  const result = `${text}${skips}: on\n`;
  return wordsOf(result, text.length, result.length) === wordsOf(text) ? result : null;
}

/** null if the keys are not on separate lines, or if a new line would change another value. */
export function write(given: string, step: Step): Written | null {
  const whole = normalized(given);
  const text = skipping(whole.endsWith("\n") || whole === "" ? whole : `${sealed(whole)}\n`);
  if (text === null) return null;
  const root = documentsOf(text)[0]?.contents ?? null;
  const until = valueOf(root, "until")?.value ?? null;
  const end = timeIn(until);
  const later: Edit[] = !until || end === null || end >= step.time + rest ? []
    : [{ from: until.range[0], to: until.range[1], text: written(step.time + rest) }];
  const steps = valueOf(root, "steps");
  if (!steps) return begun(text, step, later, null);
  const { value } = steps;
  if (!value) return null;
  if (isEmpty(value)) return begun(text, step, later, steps.key);
  if (!isSeq(value)) return null;
  if (value.flow) {
    const lines = inLines(text, steps.key, value.items, value.range[1]);
    return wordsOf(lines) === wordsOf(text) ? write(lines, step) : null;
  }
  return among(text, value.items, steps.key, step, later);
}

// Gives each step between brackets a line of its own, below the remarks that stood between them.
function inLines(text: string, key: Node, items: Node[], end: number): string {
  const starts = [...items.map(({ range }) => range[0]), end];
  const gaps = [key, ...items].map(({ range }, i) => text.slice(range[1], starts[i]));
  const remarks = gaps.flatMap((gap) => gap.match(/#.*/g) ?? []);
  const lines = [...remarks, ...items.map(({ range }) => `- ${text.slice(range[0], range[1])}`)];
  return `${text.slice(0, key.range[1])}:${lines.map((line) => `\n  ${line}`).join("")}` +
    text.slice(end);
}

// Writes the first step.
function begun(text: string, step: Step, later: Edit[], key: Node | null): Written | null {
  const at = key ? lineEnd(text, key.range[1]) : text.length;
  return edited(text, at, key ? "" : "\nsteps:\n", stepText(step, "  ", " "), later);
}

function among(
  text: string, items: Node[], key: Node, step: Step, later: Edit[],
): Written | null {
  const { index } = step;
  const first = items[0]!;
  const start = text.lastIndexOf("\n", first.range[0] - 1) + 1;
  const dash = /^(\s*)-(\s+)/.exec(text.slice(start, first.range[0] + 1));
  if (!dash) return null;
  const [, indent, gap] = dash;
  const before = items[index - 1];
  const at = before ? endOf(text, before, indent!) : lineEnd(text, key.range[0]);
  const isAwaited = ["when", "after", "meanwhile"].some((key) => valueOf(items[index], key));
  return edited(text, at, "", stepText(step, indent!, gap!, isAwaited), later);
}

// `isAwaited`: the next step counts from the one before the new one, and must go on doing so.
function stepText(step: Step, indent: string, gap: string, isAwaited = false): string {
  const { time, afterEvents, action } = step;
  const lines = [`at: ${written(time)}`,
    ...(afterEvents === undefined ? [] : [`after events: ${afterEvents}`]),
    ...(isAwaited ? ["meanwhile: on"] : []), action];
  return lines.map((line, i) => `${indent}${i === 0 ? "-" : " "}${gap}${line}\n`).join("");
}

function edited(
  text: string, at: number, head: string, added: string, later: Edit[],
): Written | null {
  const applied = (edits: Edit[]): string => edits.sort((a, b) => b.from - a.from)
    .reduce((all, each) => all.slice(0, each.from) + each.text + all.slice(each.to), text);
  const edit = { from: at, to: at, text: head + added };
  const result = applied([...later, edit]);
  const kept = wordsOf(applied([edit]), at, at + edit.text.length);
  if (kept !== wordsOf(text) || wordsOf(result) === null) return null;
  const line = (text.slice(0, at) + head).split("\n").length;
  return { text: result, line, lines: added.split("\n").length - 1 };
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
