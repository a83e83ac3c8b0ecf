// The legend of a space-time diagram: the shapes of the messages that a run has, and the bands.
import type { Message } from "../data/run";
import { svg } from "../drawing/dom";
import { cross, messageShape, type MessageKind } from "../drawing/shapes";

const letter = 7.2;
const bands = "thick band: leader; dashed: candidate; thin: follower";

/** `kinds`: one message of each. As many items as fit, in a row about 24 pixels high. */
export function drawLegend(kinds: Map<MessageKind, Message>, width: number): SVGElement[] {
  const items: [SVGElement | null, string][] = [...kinds].map(([kind, message]) =>
    [messageShape(message, 0.65), kind]);
  items.push([cross(1, "var(--alarm-line)", 2.25), "lost"], [null, bands]);
  let x = 0;
  return items.flatMap(([shape, words]) => {
    const left = x + (shape ? 30 : 0);
    const end = left + words.length * letter;
    if (end > width) return [];
    x = end + 16;
    const mark = shape && svg("g", { transform: `translate(${left - 18} 12)` }, shape);
    return [...(mark ? [mark] : []), svg("text", { class: "soft", x: left, y: 16 }, words)];
  });
}
