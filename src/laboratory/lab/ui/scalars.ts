// The value of a scalar, as yaml-cpp reads it. The package `yaml` differs in some escapes, and in
// the empty lines at the end.
import { CST, type Scalar } from "yaml";

/** Requires a scalar of this text. */
export function textOf(scalar: Scalar, text: string): string {
  if (scalar.type === "PLAIN") return scalar.source;
  const written = text.slice(scalar.range[0], scalar.range[1]);
  return isBlock(scalar) ? blockText(scalar, written, text) : quotedText(written);
}

/** Whether it is a text below `|` or `>`. */
export const isBlock = ({ type }: Scalar): boolean => type.startsWith("BLOCK");

function quotedText(written: string): string {
  const isDouble = written.startsWith('"');
  // yaml-cpp keeps one of the empty lines at the end.
  const inside = written.slice(0, -1);
  const breaks = inside.slice(inside.trimEnd().length).replace(/\n[ \t\n]*\n[ \t]*$/, "\n\n");
  const clipped = inside.trimEnd() + breaks + written.slice(-1);
  const source = isDouble ? clipped.replace(/\\(?:\n(?:[ \t]*\n)*|.)/g, known) : clipped;
  const type = isDouble ? "double-quoted-scalar" : "single-quoted-scalar";
  return CST.resolveAsScalar({ type, offset: 0, source }, false, () => {}).value;
}

// `yaml` knows no \', and drops the empty lines after an escaped line break.
function known(escape: string): string {
  if (escape === "\\'") return "'";
  if (!escape.startsWith("\\\n")) return escape;
  return `${escape.slice(2).replace(/[ \t]*\n/g, "\\n")}\\\n`;
}

function blockText({ range, srcToken }: Scalar, written: string, text: string): string {
  const header = /^[|>][-+\d]*/.exec(written)![0];
  const blanks = /^(?:[ \t]*\n)*(?:[ \t]*$)?/.exec(text.slice(range[1]))![0];
  const lines = (written + blanks).split("\n").slice(1);
  const stated = /\d/.exec(header)?.[0];
  const indent = stated ? srcToken!.indent + Number(stated)
    : lines.find((line) => /[^ ]/.test(line))?.search(/[^ ]/) ?? Infinity;
  const literal = lines.map((line) => line.slice(indent)).join("\n");
  const endsInside = (lines.at(-1)?.length ?? 0) >= indent;
  const all = header.startsWith(">") ? folded(literal, endsInside) : literal;
  if (header.includes("+")) return all;
  let end = all.length;
  while (all[end - 1] === "\n") --end;
  return all.slice(0, header.includes("-") || end === 0 ? end : end + 1);
}

// Joins the lines that are not indented. `endsInside`: the last line, even if empty, is one too.
function folded(literal: string, endsInside: boolean): string {
  const parts = literal.split(/(\n+)/);
  return parts.map((part, i) => {
    const isBetween = i % 2 === 1 && /^[^ \t]/.test(parts[i - 1]!) && !/^[ \t]/.test(parts[i + 1]!);
    if (!isBetween) return part;
    return part.slice(1) || (parts[i + 1] !== "" || endsInside ? " " : "\n");
  }).join("");
}
