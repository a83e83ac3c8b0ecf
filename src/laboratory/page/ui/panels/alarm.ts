// The alarm: a banner that names the latest violation up to the present fact, until the reader
// closes it. At the violation itself, the evidence replaces the queues.
import { clock } from "../controls/time-bar";
import type { Control, Moment, Part } from "../data/moment";
import { attribute, el, svg, text } from "../drawing/dom";
import { prose } from "../drawing/prose";
import { cross } from "../drawing/shapes";
import type { Finding } from "./findings";

export interface Alarm extends Part {
  readonly evidence: HTMLElement;
  /** Whether the present fact is the violation itself. */
  readonly isHere: boolean;
}

/**
 * Calls `closed` after the reader has closed the banner. `askSince` shows when the violation of a
 * property became hard to avoid.
 */
export function alarm(
  findings: Finding[], control: Control, closed: () => void,
  askSince: ((property: string) => void) | null = null,
): Alarm {
  const title = el("h2", {});
  const reason = el("p", {});
  const there = el("button", { className: "btn" });
  const before = el("button", { className: "btn" });
  const element = el("section", { className: "alarm", role: "alert", hidden: true },
    svg("svg", { width: 56, height: 56, viewBox: "-28 -28 56 56", "aria-hidden": "true" },
      svg("path", { d: "M-11 -26h22l15 15v22l-15 15h-22l-15 -15v-22z", fill: "var(--alarm)" }),
      cross(2.6, "var(--onalarm)", 5)),
    el("div", { className: "words", tabIndex: 0 }, title, reason),
    el("div", { className: "act" }, there, before,
      el("button", { className: "btn go", on: { click: close } }, "Close")));
  const lines = el("div",
    { className: "in", tabIndex: 0, role: "group", "aria-label": "Text of the evidence" });
  const evidence = el("section",
    { className: "panel evidence", "aria-label": "Evidence", hidden: true },
    el("div", { className: "ph" }, el("h2", {}, "Evidence")), lines);

  const ignored = new Set<Finding>();
  let shown: Finding | undefined;
  let isHere = false;
  let earlier: number | undefined;

  function close(): void {
    for (const each of findings) if (shown && each.place <= shown.place) ignored.add(each);
    closed();
  }

  function draw(finding: Finding): void {
    text(title, finding.title);
    reason.replaceChildren(...prose(`${finding.reason}.`));
    text(there, `Go to ${clock(finding.time)}`);
    there.onclick = () => control.goTo(finding.place);
    earlier = finding.earlier;
    text(before, `Go to ${clock(earlier ?? 0)}`);
    before.onclick = () => control.goToTime(earlier ?? 0);
    const first = findings.find((each) => each.place < finding.place);
    lines.replaceChildren(
      ...(finding.meaning ? [el("p", {}, ...prose(finding.meaning)),
        el("p", {}, el("b", {}, "But "), ...prose(`${finding.reason}.`))] : []),
      ...finding.evidence.map((line) => el("p", {}, ...prose(line))),
      ...(finding.events.length > 0 ? [el("p", {}, el("b", {}, "Events, the latest first"))] : []),
      ...[...finding.events].reverse().map(([place, time, sentence]) =>
        el("p", { className: "small" }, el("button",
          { className: "btn sm", on: { click: () => control.goTo(place) } }, clock(time)),
        " ", sentence)),
      ...(askSince && finding.property ? [el("button", { className: "btn sm",
        on: { click: () => askSince(finding.property) } }, "When did it become inevitable?")] : []),
      ...(first ? [el("p", { className: "small" }, `Before that: ${first.title}. ${first.reason}.`),
        el("button", { className: "btn sm", on: { click: () => control.goTo(first.place) } },
          `Go to ${clock(first.time)}`)] : []));
  }

  return {
    element, evidence,
    get isHere() { return isHere; },
    show({ place }: Moment) {
      const finding = findings.filter((each) => each.place <= place).at(-1);
      const wanted = finding && !ignored.has(finding) ? finding : undefined;
      isHere = wanted?.place === place;
      if (wanted && wanted !== shown) draw(wanted);
      shown = wanted;
      element.hidden = !wanted;
      there.hidden = isHere;
      before.hidden = !isHere || earlier === undefined;
      attribute(element, "class", isHere ? "alarm here" : "alarm");
    },
  };
}
