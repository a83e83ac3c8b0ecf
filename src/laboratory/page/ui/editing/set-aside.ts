// After an action, a later step of the scenario may be impossible. It becomes a comment, and the
// rest stays.
import type { Mistake } from "../data/core";

const depthOf = (line: string): number => line.search(/\S/);

/** The text, with all parts that have these mistakes as comments. */
export function setAside(text: string, mistakes: Mistake[]): string {
  const lines = text.split("\n");
  for (const { line } of mistakes) {
    const depth = depthOf(lines[line - 1] ?? "");
    for (let at = line - 1, end = endOf(lines, at, depth); at < end; ++at) {
      const words = lines[at]!;
      if (words.trim() !== "") lines[at] = `${words.slice(0, depth)}# ${words.slice(depth)}`;
    }
  }
  return lines.join("\n");
}

// A part includes the following lines with more indentation, and a key also the items below it.
function endOf(lines: string[], first: number, depth: number): number {
  const begin = lines[first]!;
  if (depth < 0 || begin.charAt(depth) === "#") return first;
  const isKey = begin.charAt(depth) !== "-";
  let end = first + 1;
  for (let at = end; at < lines.length; ++at) {
    const its = depthOf(lines[at]!);
    if (its < 0) continue;
    const isItem = isKey && its === depth && lines[at]!.startsWith("- ", depth);
    if (its <= depth && !isItem) break;
    end = at + 1;
  }
  return end;
}
