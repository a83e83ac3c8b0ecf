// The reason why a text is not YAML, with the message and the place of yaml-cpp.
// scenario/yaml_tree.cpp turns it into a message for the scenario's author.
import type { Document, YAMLError } from "yaml";

export interface Failure {
  /** The end of the valid part. yaml-cpp reports no events after it. */
  until: number;
  /** The place where the parser stops, as an offset in the text. */
  at: number;
  said: string;
  /** The document is complete, and the parser stops in the next one. */
  isNext?: boolean;
}

/** For the first error. */
export function failureOf({ errors, contents }: Document, text: string): Failure | null {
  const first = [...errors].sort((a, b) => a.pos[0] - b.pos[0])[0];
  if (!first) return null;
  const failure = { ...translated(first, text), until: first.pos[0] };
  const columnOf = (at: number): number => at - text.lastIndexOf("\n", at - 1);
  const isOutside = contents !== null && first.message.endsWith("at node end") &&
    columnOf(failure.at) < columnOf(contents.range[0]);
  return isOutside ? { ...failure, isNext: true } : failure;
}

export type Said = Pick<Failure, "at" | "said">;

function translated({ code, message, pos: [at] }: YAMLError, text: string): Said {
  const colon = found(/:(?=\s|$)/, text, at);
  const word = found(/\S/, text, at);
  if (code === "BLOCK_IN_FLOW" || /flow sequence pairs/.test(message)) {
    return { at: colon, said: "end of map flow" };
  }
  if (/^(Flow \w+ .*end with|Missing ,)/.test(message)) {
    return { at: found(/[^\s,]/, text, at), said: "end of map flow" };
  }
  switch (code) {
    case "BLOCK_AS_IMPLICIT_KEY":
      return text[word] === "-" && /^A block sequence/.test(message)
        ? { at: word, said: "end of map" } : { at: colon, said: "illegal map value" };
    case "MULTILINE_IMPLICIT_KEY": return { at: colon, said: "illegal map value" };
    case "BAD_INDENT": return { at: word, said: "end of map" };
    case "BAD_SCALAR_START": return { at, said: "unknown token" };
    case "BAD_DQ_ESCAPE": return { at: at + 2, said: "unknown escape character" };
  }
  if (/^Implicit map keys/.test(message)) return afterWord(text, at);
  if (/^Missing closing/.test(message)) return { at, said: "illegal EOF" };
  if (/flow-(seq|map)-end/.test(message)) return { at, said: "illegal flow end" };
  if (/^(Not a YAML token|Block scalar header)/.test(message)) {
    return { at, said: "unexpected character in block scalar" };
  }
  if (/without - indicator|at node end/.test(message)) return { at: word, said: "end of map" };
  return { at, said: message };
}

function found(what: RegExp, text: string, from: number): number {
  const offset = text.slice(from).search(what);
  return offset < 0 ? text.length : from + offset;
}

// A word without a colon among keys. yaml-cpp reads on, unless a remark or a quote ends the word.
function afterWord(text: string, at: number): Said {
  const colon = found(/:(?=\s|$)|#|["']/, text, at);
  return text[colon] === ":" ? { at: colon, said: "illegal map value" }
    : { at, said: "end of map" };
}
