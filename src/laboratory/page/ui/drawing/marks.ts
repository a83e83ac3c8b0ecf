// Small marks, and the colours of terms. Attributes and styles of elements name colours as
// var(--…), so that an exported picture only needs to replace these.
import { svg } from "./dom";

/** So many terms have colours of their own (frame.css). Then the colours repeat. */
export const termColours = 8;

/** Sets the colours of a term: --f fills, --o is for text on it, --l draws lines, --sft is soft. */
export const termClass = (term: number): string =>
  (term > 0 ? `t${((term - 1) % termColours) + 1}` : "t0");

export const stroke = (d: string, color: string, width: number): SVGPathElement =>
  svg("path", {
    d, fill: "none", stroke: color, "stroke-width": width,
    "stroke-linecap": "round", "stroke-linejoin": "round",
  });

/** Some 10 pixels wide at size 1. */
export function tick(size = 1, color = "currentColor", width = 2): SVGPathElement {
  const s = size;
  return stroke(`M${-4.5 * s} ${0.5 * s}l${3 * s} ${3 * s}l${5.5 * s} ${-6.5 * s}`, color, width);
}

/** Some 7 pixels wide at size 1. */
export function cross(size = 1, color = "currentColor", width = 2): SVGPathElement {
  const a = 3.5 * size;
  return stroke(`M${-a} ${-a}L${a} ${a}M${a} ${-a}L${-a} ${a}`, color, width);
}
