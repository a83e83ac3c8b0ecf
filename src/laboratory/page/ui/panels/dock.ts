// The panel below the picture: tabs with the facts, the space-time diagram, the servers and the
// scenario, and a field that searches the facts. Its height can be dragged.
import type { Control, Moment, Part } from "../data/moment";
import { spaceTime } from "../diagram/space-time";
import { attribute, el, taken } from "../drawing/dom";
import { facts } from "./facts";
import { inspector } from "./inspector";
import { scenario } from "./scenario";

export interface Dock extends Part {
  /** "facts", "space-time", "servers", "scenario" and those of a lab. Others are ignored. */
  tab: string;
  /** Puts the cursor into the search field. */
  search(): void;
  /** Zooms the diagram if its tab is open. */
  zoom(closer: boolean): void;
}

interface Pane {
  name: string;
  part: Part;
  /** Stands beside the tabs while the pane is open. */
  tools?: HTMLElement;
}

/** `edit`: stands beside the tabs while the scenario is shown. `more`: panes by their names. */
export function dock(
  control: Control, edit?: HTMLElement, more: Record<string, Part | null> = {},
): Dock {
  let moment: Moment | null = null;
  let chosen = "space-time";
  const table = facts(control, () => choose("facts"));
  const diagram = spaceTime(control);
  const panes = new Map<string, Pane>([
    ...Object.entries(more).flatMap(([name, part]): [string, Pane][] =>
      (part ? [[name.toLowerCase(), { name, part }]] : [])),
    ["facts", { name: "Facts", part: table }],
    ["space-time", { name: "Space-time", part: diagram, tools: diagram.tools }],
    ["servers", { name: "Servers", part: inspector() }],
    ["scenario", { name: "Scenario", part: scenario(control), ...(edit && { tools: edit }) }],
  ]);
  const tabs = new Map<string, HTMLButtonElement>();
  const bodies = new Map<string, HTMLElement>();
  for (const [id, pane] of panes) {
    tabs.set(id, el("button", { type: "button", role: "tab", id: `tab-${id}`,
      "aria-controls": `pane-${id}`, on: { click: () => choose(id) } }, pane.name));
    bodies.set(id, el("div", { className: "pane", role: "tabpanel", id: `pane-${id}`,
      "aria-labelledby": `tab-${id}` }, pane.part.element));
  }
  const list = el("div", { role: "tablist", "aria-label": "Details", on: { keydown: onKey } },
    ...tabs.values());
  const element = el("section", { className: "panel dock", "aria-label": "Details" });
  element.append(
    handle(element),
    el("div", { className: "tabs" }, list, el("span", { className: "sp" }), diagram.tools,
      edit, table.search),
    ...bodies.values());
  choose(chosen);

  function choose(id: string): void {
    const pane = panes.get(id);
    if (!pane) return;
    chosen = id;
    element.dataset["tab"] = id;
    for (const [other, { tools }] of panes) {
      const tab = tabs.get(other)!;
      attribute(tab, "aria-selected", String(other === id));
      tab.tabIndex = other === id ? 0 : -1;
      bodies.get(other)!.hidden = other !== id;
      if (tools) tools.hidden = other !== id;
    }
    if (moment) pane.part.show(moment);
  }

  function onKey(event: KeyboardEvent): void {
    const ids = [...panes.keys()];
    const at = ids.indexOf(chosen);
    const to = { ArrowLeft: at - 1, ArrowRight: at + 1, Home: 0, End: ids.length - 1 }[event.key];
    if (to === undefined) return;
    taken(event);
    choose(ids[(to + ids.length) % ids.length]!);
    tabs.get(chosen)!.focus();
  }

  return {
    element,
    show(now) {
      moment = now;
      panes.get(chosen)!.part.show(now);
    },
    get tab() { return chosen; },
    set tab(id) { choose(id); },
    search() {
      // On a small screen the field stands only beside the facts.
      if (table.search.offsetParent === null) choose("facts");
      table.search.querySelector("input")!.focus();
    },
    zoom: (closer) => { if (chosen === "space-time") diagram.zoom(closer); },
  };
}

const least = 136;
const most = (): number => Math.max(least, Math.round(innerHeight * 0.8));

/** The reader's choice, for all runs. */
let chosenHeight: number | null = null;

// The upper edge: dragging it or pressing the arrow keys changes the panel's height.
function handle(panel: HTMLElement): HTMLElement {
  const edge = el("div", { className: "edge", role: "separator", tabIndex: 0,
    "aria-orientation": "horizontal", "aria-label": "Height of the details" });
  const set = (wanted: number): void => {
    const height = Math.min(most(), Math.max(least, Math.round(wanted)));
    chosenHeight = height;
    panel.style.height = `${height}px`;
    attribute(edge, "aria-valuenow", height);
    attribute(edge, "aria-valuemax", most());
  };
  attribute(edge, "aria-valuemin", least);
  attribute(edge, "aria-valuemax", most());
  attribute(edge, "aria-valuenow", 264);
  if (chosenHeight !== null) set(chosenHeight);
  edge.addEventListener("pointerdown", (event) => {
    const start = panel.offsetHeight + event.clientY;
    const move = (now: PointerEvent): void => set(start - now.clientY);
    edge.setPointerCapture(event.pointerId);
    edge.addEventListener("pointermove", move);
    edge.addEventListener("lostpointercapture",
      () => edge.removeEventListener("pointermove", move), { once: true });
    event.preventDefault();
  });
  edge.addEventListener("keydown", (event) => {
    const height = panel.offsetHeight;
    const to = {
      ArrowUp: height + 24, ArrowDown: height - 24, Home: least, End: most(),
    }[event.key];
    if (to === undefined) return;
    taken(event);
    set(to);
  });
  return edge;
}
