// Parses YAML with the package `yaml`, and corrects it where it differs from yaml-cpp. So a text
// has the same meaning in the lab as in the terminal. tests/lab/yaml.test.mjs has examples.
import {
  Composer, type Document, isMap, isScalar, isSeq, type Node, Parser, type YAMLError, type YAMLMap,
} from "yaml";
import { Lexemes } from "./lexemes";

/** yaml-cpp refuses a value within so many lists and mappings. */
export const deepest = 499;

/** Without a byte order mark, and with "\n" at the end of each line. Lines and columns stay. */
export const normalized = (text: string): string =>
  text.replace(/^\ufeff/, "").replace(/\r\n?/g, "\n");

/** Whether the node is a value that is left out. */
export const isEmpty = (node: Node | null | undefined): boolean =>
  !!node && isScalar(node) && node.type === "PLAIN" && node.source === "" && !node.tag;

/** Requires a normalized text. The first document has the errors that yaml-cpp would report. */
export function documentsOf(text: string): Document[] {
  const lexemes = new Lexemes(text);
  const options = { schema: "failsafe", resolveKnownTags: false, strict: true, uniqueKeys: false,
    keepSourceTokens: true };
  const documents = [...new Composer(options).compose(tokensOf(lexemes))];
  const [first] = documents;
  if (!first) return documents;
  const maps = mapsIn(first.contents);
  maps.forEach(addRange);
  const allowed = new Set(maps.flatMap((map) => (map.flow ? [] : allowLoneKeys(map, text))));
  const isReported = ({ message, pos }: YAMLError): boolean =>
    !/^(Comments must be separated|Missing directives-end)/.test(message) &&
    !(message.startsWith("Implicit") && allowed.has(pos[0]));
  first.errors = [...lexemes.errors, ...first.errors.filter(isReported),
    ...maps.flatMap((map) => brokenKeys(map, text))];
  return documents;
}

function* tokensOf(lexemes: Lexemes): Iterable<unknown> {
  const parser = new Parser();
  for (const lexeme of lexemes.all()) {
    if (parser.stack.length > deepest + 1) break;  // or the composer's stack would overflow
    yield* parser.next(lexeme);
  }
  yield* parser.end();
}

/** The inner ones come first. */
function mapsIn(node: Node | null): YAMLMap[] {
  if (node && isSeq(node)) return node.items.flatMap(mapsIn);
  if (!isMap(node)) return [];
  return [...node.items.flatMap(({ key, value }) => [key, value]).flatMap(mapsIn), node];
}

// `yaml` gives the mapping in [a: b] no range.
function addRange(map: YAMLMap): void {
  const [pair] = map.items;
  if (map.range || !pair) return;
  const [, end, rest] = (pair.value ?? pair.key).range;
  map.range = [pair.key.range[0], end, rest];
}

/** Whether a `?` stands before the key. */
const isExplicit = ({ range }: Node, text: string): boolean =>
  /(^|[\s[{,])\?$/.test(text.slice(0, range[0]).trimEnd().slice(-2));

// yaml-cpp wants a key on one line with its colon, between braces too.
function brokenKeys({ items, flow }: YAMLMap, text: string): YAMLError[] {
  return items.flatMap(({ key, value }) => {
    const [start, end] = key.range;
    const isBroken = isLong(key, text) || /^[ \t]*[#\n]/.test(text.slice(end));
    if (!isBroken || !(flow || value) || isExplicit(key, text)) return [];
    const code = flow ? "" : "MULTILINE_IMPLICIT_KEY";
    return [{ code, message: "end of map flow", pos: [start] }];
  });
}

/** Whether the node has several lines. */
const isLong = ({ range }: Node, text: string): boolean =>
  text.slice(range[0], range[1]).includes("\n");

// yaml-cpp needs no colon in two places: the last word of a text is a key without a value, and
// brackets or quotes directly below a key are its value. Returns where these begin.
function allowLoneKeys(map: YAMLMap, text: string): number[] {
  const allowed: number[] = [];
  map.items = map.items.filter(({ key, value }, i) => {
    if (value || isExplicit(key, text) || (!isScalar(key) && !("flow" in key))) return true;
    const before = map.items[i - 1];
    const rest = text.slice(key.range[1]);
    const isWord = isScalar(key) && key.type === "PLAIN";
    if (isWord && isLong(key, text)) return true;
    const nothing = isWord ? /^(\s*|[ \t]*#.*)$/ : /^[ \t]*(#.*)?$/;
    const isLast = nothing.test(rest) && !isLong(key, text);
    const isValue = !isLast && isEmpty(before?.value) && (!isWord || /^\s*#/.test(rest));
    if (isLast || isValue) allowed.push(key.range[0]);
    if (isValue) before!.value = key;
    return !isValue;
  });
  return allowed;
}
