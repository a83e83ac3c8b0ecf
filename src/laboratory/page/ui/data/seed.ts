// Writes a seed into the text of a scenario, so that the text alone decides the run. The rest of
// the text stays as it is. A replay needs this, too, and has no parser of YAML.

/** That of a scenario which names none. */
const usual = "1";

/** What may stand before the first key: comments, directives, `---`, and a tag. */
const opening = /^(?:\s|[#%!].*|---(?=\s))*/;
/** The key with all that stands before the digits of its value, and these. */
const key = /^((?:\?\s+)?["']?seed["']?\s*:(?:[\s"'|>-]|#.*[\r\n]|!\S*\s)*)\d+/;
/** A comment, a text in quotes or without them, or one other character, within brackets. */
const token = /#.*|"(?:\\[^]|[^"\\])*"|'(?:''|[^'])*'|[^\s,:[\]{}](?:(?!:\s|\s#)[^,[\]{}])*|\S/g;

/** Where the keys between the outer braces may begin. */
function* placesInBraces(text: string, from: number): Iterable<number> {
  let depth = 0;
  for (const { 0: word, index } of text.slice(from).matchAll(token)) {
    if (word === "{" || word === "[") ++depth;
    else if (word === "}" || word === "]") --depth;
    else if (depth === 1) yield from + index;
  }
}

const placesAtColumn = (text: string, column: number): number[] =>
  [...text.matchAll(new RegExp(`^\\ufeff? {${column}}`, "gm"))]
    .map(({ 0: indent, index }) => index + indent.length);

/** `seed`: digits, because seeds have 64 bits. */
export function withSeed(text: string, seed: string): string {
  const start = opening.exec(text)![0].length;
  const [before, rest] = [text.slice(0, start), text.slice(start)];
  const indent = /[^\r\n\ufeff]*$/.exec(before)![0];
  const hasBraces = rest.startsWith("{");
  for (const at of hasBraces ? placesInBraces(text, start) : placesAtColumn(text, indent.length)) {
    const [old, words] = key.exec(text.slice(at)) ?? [];
    if (old) return text.slice(0, at) + words + seed + text.slice(at + old.length);
  }
  if (seed === usual) return text;
  if (hasBraces) return `${before}{seed: ${seed}, ${rest.slice(1)}`;
  const end = /\r\n?|\n/.exec(text)?.[0] ?? "\n";
  if (indent.trim() !== "") return `${before}${end}seed: ${seed}${end}${rest}`;
  return `${before}seed: ${seed}${end}${indent}${rest}`;
}
