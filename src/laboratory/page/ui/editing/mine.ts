// Where the lines stand that clicks have written into a scenario.
import type { Written } from "../data/core";
import type { Version } from "./version";

/** After a click has written another step. */
export function minesIn({ mine }: Version, { line, lines, gone }: Written): number[] {
  const others = mine.filter((each) => each < line || each >= line + gone)
    .map((each) => (each < line ? each : each + lines - gone));
  return [...others, ...Array.from({ length: lines }, (_, i) => line + i)].sort((a, b) => a - b);
}

/**
 * In a text that the person has edited. What lies between the first and the last line that differ
 * is the person's.
 */
export function moved({ file, mine }: Version, now: string): number[] {
  const [a, b] = [file.text.split("\n"), now.split("\n")];
  const least = Math.min(a.length, b.length);
  let head = 0;
  while (head < least && a[head] === b[head]) ++head;
  let tail = 0;
  while (tail < least - head && a.at(-1 - tail) === b.at(-1 - tail)) ++tail;
  return mine.filter((line) => line <= head || line > a.length - tail)
    .map((line) => (line <= head ? line : line + b.length - a.length));
}
