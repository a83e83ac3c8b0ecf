// One lamp for all properties, and the list that it opens. Sign, outline and words repeat the
// meaning of its colour.
import { clock } from "../controls/time-bar";
import type { Control, Part } from "../data/moment";
import type { Run } from "../data/run";
import { el, svg, text } from "../drawing/dom";
import { prose } from "../drawing/prose";
import { cross, tick } from "../drawing/shapes";
import type { Finding } from "./findings";

/** "ElectionSafety" as "Election safety". */
const plain = (name: string): string =>
  name.replace(/([a-z])([A-Z])(?=[a-z])/g, (_, end: string, start: string) =>
    `${end} ${start.toLowerCase()}`);

function sign(isViolated: boolean): SVGSVGElement {
  return svg("svg", { width: 16, height: 16, viewBox: "-8 -8 16 16", "aria-hidden": "true" },
    ...(isViolated
      ? [svg("path", { d: "M-3 -7h6l4 4v6l-4 4h-6l-4 -4v-6z", fill: "var(--alarm)" }),
        cross(0.7, "var(--onalarm)", 1.75)]
      : [svg("circle", { r: 6.5, fill: "none", stroke: "var(--edge)", "stroke-width": 1.25 }),
        tick(0.7, "var(--ink)", 1.75)]));
}

export function holds(run: Run, findings: Finding[], control: Control): Part {
  /** The first violation of each property, up to the present. */
  let violations: Finding[] = [];
  const list = el("ul", { tabIndex: 0, "aria-label": "Properties and their meanings" });
  const dialog = el("dialog", { className: "help", "aria-label": "List of properties" });
  dialog.append(
    el("div", { className: "ph" }, el("h2", {}, "Properties"), el("span", { className: "sp" }),
      el("button", { className: "btn quiet ic", "aria-label": "Close (Esc)",
        on: { click: () => dialog.close() } }, "✕")),
    el("p", {}, "What Raft promises. A tick means: no violation is found up to this moment."),
    list);
  const opener = (...words: (Node | string)[]): HTMLElement =>
    el("button", { className: "lamp", "aria-haspopup": "dialog", on: { click: open } }, ...words);
  const good = opener(sign(false), el("span", {}, "All properties hold"));
  const label = el("span");
  const bad = el("button", { className: "lamp x", title: "Go to this moment", hidden: true,
    on: { click: () => control.goTo(violations.at(-1)!.place) } }, sign(true), label);
  const all = opener("Properties");
  const element = el("section", { className: "holds", "aria-label": "Properties" },
    good, bad, all, dialog);

  function item(name: string, meaning: string): HTMLElement {
    const violation = violations.find(({ property }) => property === name);
    const go = (): void => {
      dialog.close();
      control.goTo(violation!.place);
    };
    return el("li", {}, sign(violation !== undefined), el("p", {},
      el("b", {}, plain(name)), " ",
      violation
        ? el("button", { className: "lamp x", on: { click: go } },
          `violated at ${clock(violation.time)}`)
        : el("span", { className: "vh" }, "holds so far."),
      el("br"), ...prose(meaning)));
  }

  function open(): void {
    list.replaceChildren(...run.properties.map(({ name, meaning }) => item(name, meaning)));
    dialog.showModal();
  }

  return {
    element,
    show({ place }) {
      const seen = new Set([""]);  // a failed expectation is no property
      violations = findings.filter((each) =>
        each.place <= place && !seen.has(each.property) && seen.add(each.property));
      const latest = violations.at(-1);
      good.hidden = latest !== undefined;
      bad.hidden = all.hidden = latest === undefined;
      if (latest) text(label, `${plain(latest.property)} is violated, ${clock(latest.time)}`);
      text(all, violations.length > 1 ? `and ${violations.length - 1} more` : "Properties");
    },
  };
}
