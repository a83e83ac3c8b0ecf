// The header: the name of the run, and the buttons that concern the page as a whole.
import type { Run } from "../data/run";
import { attribute, el, svg } from "../drawing/dom";
import { letGo } from "./keys";

export interface Acts {
  choose(run: number): void;
  copyLink(): void;
  help(): void;
  /** Leads to the start of a lab. */
  home?: (() => void) | undefined;
  /** Other buttons, placed before help. */
  more: HTMLElement[];
}

export interface Choices {
  /** All runs that can be chosen. */
  names: string[];
  /** The group of each, if the list has groups. */
  groups?: string[] | undefined;
  /** -1: none. */
  chosen: number;
  /** "Replay" or "Lab" */
  kind: string;
}

function menuOf({ names, groups, chosen }: Choices, choose: Acts["choose"]): HTMLElement {
  const options = names.map((name, i) => el("option", { value: String(i) }, name));
  const menu = el("select", { className: "btn quiet scn", "aria-label": "Run",
    on: { change: () => choose(Number(menu.value)) } },
    chosen < 0 && el("option", { value: "-1", disabled: true }, "All scenarios"),
    ...(groups ? [...new Set(groups)].map((label) =>
      el("optgroup", { label }, ...options.filter((_, i) => groups[i] === label))) : options));
  menu.value = String(chosen);
  return letGo(menu);
}

function brand(home?: () => void): HTMLElement {
  const name = [logo(), el("span", {}, "Raftlab")];
  if (!home) return el("div", { className: "brand" }, ...name);
  return el("button", { type: "button", className: "brand", title: "Free play or the course",
    "aria-label": "Raftlab: free play or the course", on: { click: home } }, ...name);
}

/** The header of a lab before it shows a run. */
export const plainHeader = (choices: Choices, acts: Pick<Acts, "choose" | "more">): HTMLElement =>
  el("header", {}, brand(), el("span", { className: "sp" }), menuOf(choices, acts.choose),
    ...acts.more, themeSwitch());

export function header(run: Run, choices: Choices, acts: Acts): HTMLElement {
  const { names, kind } = choices;
  return el("header", {},
    brand(acts.home),
    el("h1", { className: names.length > 1 ? "vh" : "scn", title: run.title }, run.title),
    names.length > 1 && menuOf(choices, acts.choose),
    el("span", { className: "badge" }, `seed ${run.seed}`),
    el("span", { className: "badge strong" }, kind),
    el("span", { className: "sp" }),
    el("button", { className: "btn quiet link", title: "Copy a link to this moment",
      on: { click: acts.copyLink } }, chain(), el("span", {}, "Copy link")),
    ...acts.more,
    el("button", { className: "btn quiet ic", "aria-label": "Help", title: "Help (?)",
      on: { click: acts.help } }, "?"),
    themeSwitch());
}

const chain = (): SVGSVGElement =>
  svg("svg", { width: 16, height: 16, viewBox: "0 0 16 16", "aria-hidden": "true" },
    svg("path", { d: "M7 4.5l1.5-1.5a3 3 0 0 1 4.5 4.5L11.5 9M9 11.5L7.5 13A3 3 0 0 1 3 8.5L4.5 7" +
      "M6 10l4-4", fill: "none", stroke: "currentColor", "stroke-width": 1.5 }));

function logo(): SVGSVGElement {
  const small = { fill: "var(--page)", stroke: "var(--ink)", "stroke-width": 1.75 };
  return svg("svg", { width: 24, height: 24, viewBox: "-12 -12 24 24", "aria-hidden": "true" },
    svg("circle", { r: 8.5, fill: "none", stroke: "var(--line2)", "stroke-width": 1.5 }),
    svg("circle", { cy: -8.5, r: 3.4, fill: "var(--ink)" }),
    svg("circle", { cx: 7.4, cy: 4.3, r: 3, ...small }),
    svg("circle", { cx: -7.4, cy: 4.3, r: 3, ...small }));
}

const root = document.documentElement;
const dark = matchMedia("(prefers-color-scheme: dark)");
const follow = (): void => attribute(root, "data-theme", dark.matches ? "dark" : "light");

/** Follows the system's theme until the reader chooses one. Calls `changed` after each change. */
export function followTheme(changed: () => void): void {
  follow();
  dark.addEventListener("change", follow);
  new MutationObserver(changed).observe(root, { attributeFilter: ["data-theme"] });
}

function themeSwitch(): HTMLElement {
  const flip = (): void => {
    dark.removeEventListener("change", follow);
    attribute(root, "data-theme", root.dataset["theme"] === "dark" ? "light" : "dark");
  };
  return el("button", { className: "btn quiet ic", "aria-label": "Dark or light",
    title: "Dark or light", on: { click: flip } },
    svg("svg", { width: 16, height: 16, viewBox: "-8 -8 16 16", "aria-hidden": "true" },
      svg("circle", { r: 6, fill: "none", stroke: "currentColor", "stroke-width": 1.5 }),
      svg("path", { d: "M0 -6a6 6 0 0 1 0 12z", fill: "currentColor" })));
}
