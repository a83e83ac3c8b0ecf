// The events of a YAML parser, for scenario/yaml.h. So the core, not the parser, decides
// what a scenario may contain.
import { isAlias, isScalar, isSeq, type Node } from "yaml";
import { deepest, documentsOf, isEmpty, normalized } from "./documents";
import { failureOf, type Said } from "./failure";
import { placesOf } from "./places";
import { textOf } from "./scalars";

export type Event =
  [what: string, line: number, column: number, text: string, tag: string, isAnchored: boolean];

const event = (what: string, [line, column]: [number, number] = [0, 0], text = "", tag = "",
  isAnchored = false): Event => [what, line, column, text, tag, isAnchored];

export function eventsOf(given: string): Event[] {
  const text = normalized(given);
  const documents = documentsOf(text);
  const place = placesOf(text);
  const events: Event[] = [];
  const anchors = new Set<string>();

  // Reports a node up to `end`, where the parser gives up. Returns the first mistake before that:
  // an alias without an anchor, or a node that is too deep.
  function tell(node: Node, end: number, depth = 0): Said | null {
    const [start, stop] = node.range;
    if (start >= end) return null;
    if (depth >= deepest) return { at: start, said: "bad file" };
    const properties = (node.anchor || node.tag) && /(?:[&!]\S*\s+)+$/.exec(text.slice(0, start));
    const at = place(start - (properties ? properties[0].length : 0));
    const isUntagged = properties && properties[0].trim() === "!";  // `yaml` fills in a tag
    const rest: [string, boolean] = [isUntagged ? "!" : node.tag ?? "", Boolean(node.anchor)];
    if (node.anchor) anchors.add(node.anchor);
    if (isAlias(node)) {
      if (!anchors.has(node.source)) return { at: start, said: "the referenced anchor" };
      events.push(event("alias", at));
    } else if (isScalar(node)) {
      if (stop > end) return null;
      if (isEmpty(node)) events.push(event("nothing", at, "", ...rest));
      else {
        const tag = rest[0] || (node.type === "PLAIN" ? "" : "!");
        events.push(event("scalar", at, textOf(node, text), tag, rest[1]));
      }
    } else {
      events.push(event(isSeq(node) ? "sequence" : "mapping", at, "", ...rest));
      const items = isSeq(node) ? node.items : node.items.flatMap(({ key, value }) => [key, value]);
      for (const [i, item] of items.entries()) {
        if (!item && items[i - 1]!.range[1] < end) events.push(event("nothing", at));
        const lost = item && tell(item, end, depth + 1);
        if (lost) return lost;
      }
      if (stop < end) events.push(event("end"));
    }
    return null;
  }

  const [first, second] = documents;
  if (!first) return events;
  const failure = failureOf(first, text);
  if (first.contents) {
    events.push(event("begin", place(first.contents.range[0])));
    const lost = tell(first.contents, failure && !failure.isNext ? failure.until : Infinity);
    if (lost) return [...events, event("fail", place(lost.at), lost.said)];
  }
  if (failure) {
    if (failure.isNext) events.push(event("next"), event("begin", place(failure.at)));
    return [...events, event("fail", place(failure.at), failure.said)];
  }
  events.push(event("next"));
  if (second) events.push(event("begin", place(second.contents?.range[0] ?? text.length)));
  return events;
}
