// Where the lines stand that clicks have written into a scenario.
import type { Written } from "../data/core";

/** After a click has written another step. */
export function minesIn({ mine }: { mine: number[] }, { line, lines }: Written): number[] {
  const others = mine.map((each) => (each < line ? each : each + lines));
  return [...others, ...Array.from({ length: lines }, (_, i) => line + i)].sort((a, b) => a - b);
}

/**
 * In a text that the person has edited. What lies between the first and the last line that differ
 * is the person's.
 */
export function moved(mine: number[], before: string, now: string): number[] {
  const [a, b] = [before.split(/\r?\n/), now.split(/\r?\n/)];
  const least = Math.min(a.length, b.length);
  let head = 0;
  while (head < least && a[head] === b[head]) ++head;
  let tail = 0;
  while (tail < least - head && a.at(-1 - tail) === b.at(-1 - tail)) ++tail;
  return mine.filter((line) => line <= head || line > a.length - tail)
    .map((line) => (line <= head ? line : line + b.length - a.length));
}

/** The text without the steps that clicks wrote. A step in which the person has typed stays. */
export function withoutSteps(text: string, mine: number[]): string {
  const lines = text.split("\n");
  const gone = new Set(mine.map((line) => stepAt(lines, line))
    .filter((step) => step.every((line) => mine.includes(line))).flat());
  if (gone.size === 0) return text;
  // The first click may have added the key.
  return lines.filter((_, i) => !gone.has(i + 1)).join("\n").replace(/\nsteps:\n$/, "");
}

// The lines of the step that begins at this one, except empty ones; none if no step begins there.
function stepAt(lines: string[], first: number): number[] {
  const depth = /^ *(?=- )/.exec(lines[first - 1] ?? "")?.[0].length;
  if (depth === undefined) return [];
  const step = [first];
  for (let line = first + 1; line <= lines.length; ++line) {
    const its = lines[line - 1]!.search(/\S/);
    if (its > depth) step.push(line);
    else if (its >= 0) break;
  }
  return step;
}
