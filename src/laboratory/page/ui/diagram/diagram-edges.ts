// Keeps the labels of a space-time diagram whole at the edges of the window: a label moves inwards
// if it can, and is hidden otherwise.
import { attribute } from "../drawing/dom";
import type { Diagram } from "./diagram";
import type { Remark } from "./diagram-notes";
import { Boxes } from "./sight";

/** `left` and `right` are the edges of the window, in pixels from the start of the run. */
export function keepWhole(diagram: Diagram, left: number, right: number): void {
  const fits = (x: number, width: number): boolean =>
    x - width / 2 >= left && x + width / 2 <= right;
  const taken = new Boxes();
  for (const { element, from, until, y, width } of diagram.labels) {
    const x = Math.round(Math.min(Math.max(from, left + width / 2 + 4), until));
    attribute(element, "transform", `translate(${x} ${y})`);
    show(element, fits(x, width));
    taken.cover(x - width / 2, y - 10, width, 20);
  }
  for (const { element, x, width } of diagram.times) show(element, fits(x, width));
  for (const { x, y, width, height } of diagram.travellers) {
    taken.cover(x - width / 2, y - height / 2, width, height);
  }
  placeRemarks(diagram.remarks, left, right, taken);
}

// The line of a remark stays at its time. If the text has no room at its right, it tries the left.
function placeRemarks(remarks: Remark[], left: number, right: number, taken: Boxes): void {
  const fits = ({ x, width }: Remark): boolean => x >= left && x + width <= right;
  for (const { x, y, width } of remarks.filter(fits)) taken.cover(x, y - 11, width, 14);
  for (const remark of remarks) {
    const { x, y, width } = remark;
    const isFree = (at: number): boolean =>
      x >= left && x <= right && at >= left && taken.take(at, y - 11, width, 14);
    remark.shownAt = fits(remark) ? x : [x - width, right - width].find(isFree) ?? null;
    show(remark.element, remark.shownAt !== null);
    attribute(remark.text, "x", Math.round(remark.shownAt ?? x) + 4);
  }
}

function show(element: Element, isShown: boolean): void {
  attribute(element, "display", isShown ? null : "none");
}
