// The field that searches the facts, with the number of hits and buttons to go through them.
import type { Control, Moment } from "../data/moment";
import { countUpTo } from "../data/telling";
import { el, taken, text } from "../drawing/dom";
import { Search } from "./search";

export interface SearchBox {
  readonly element: HTMLElement;
  /** Places. */
  readonly hits: Set<number>;
  show(moment: Moment): void;
}

/** The number of facts that it searches within a frame. */
const atOnce = 20_000;

/** Calls `reveal` to bring the facts into sight, and `changed` after a search. */
export function searchBox(control: Control, reveal: () => void, changed: () => void): SearchBox {
  let moment: Moment | null = null;
  let search: Search | null = null;
  let found: number[] = [];
  /** The number of facts that have been searched. */
  let sought = 0;
  let frame = 0;
  const hits = new Set<number>();

  const field = el("input", { type: "search", className: "find", placeholder: "Search: votes B",
    "aria-label": "Search the facts", title: "Search the facts (/)", autocomplete: "off",
    maxLength: 200, on: { input: () => find(), keydown: onKey } });
  const count = el("span", { className: "small", role: "status" });
  const near = el("button", { type: "button", className: "btn sm", hidden: true,
    on: { click: () => { field.value = near.value; find(); field.focus(); } } });
  const before = step("‹", "Previous hit", -1);
  const next = step("›", "Next hit", 1);
  const element = el("div", { className: "search", role: "search" },
    count, near, before, next, field);

  function step(sign: string, name: string, by: 1 | -1): HTMLButtonElement {
    return el("button", { type: "button", className: "btn sm ic", "aria-label": name, title: name,
      hidden: true, on: { click: () => go(by) } }, sign);
  }

  function find(): void {
    if (field.value.trim()) reveal();
    found = [];
    hits.clear();
    sought = 0;
    goOn();
  }

  // Searches some facts, and the others in the next frames. A run may grow meanwhile.
  function goOn(): void {
    cancelAnimationFrame(frame);
    frame = 0;
    if (!moment) return;
    const words = field.value.trim();
    const all = moment.run.facts.length;
    const end = words === "" ? all : Math.min(all, sought + atOnce);
    search ??= new Search(moment.run);
    for (const place of search.find(words, sought, end)) {
      found.push(place);
      hits.add(place);
    }
    sought = end;
    if (sought < all) frame = requestAnimationFrame(goOn);
    const isEmpty = words !== "" && found.length === 0 && sought === all;
    if (isEmpty) {
      const nearest = search.nearestKind(words);
      near.value = nearest.kind;
      text(near, `${nearest.kind} (${nearest.count})`);
    }
    near.hidden = !isEmpty;
    before.hidden = next.hidden = found.length === 0;
    tell();
    changed();
  }

  function tell(): void {
    const at = moment && hits.has(moment.place) ? countUpTo(found, moment.place) : 0;
    text(count, found.length > 0 ? `${at > 0 ? `${at} of ` : ""}${found.length} found`
      : near.hidden ? "" : "No fact says that. The nearest kind:");
  }

  // After the last hit comes the first.
  function go(by: 1 | -1): void {
    if (!moment || found.length === 0) return;
    const at = countUpTo(found, by === 1 ? moment.place : moment.place - 1);
    control.goTo(found[(at + (by === 1 ? 0 : -1) + found.length) % found.length]!);
  }

  function onKey(event: KeyboardEvent): void {
    if (event.key === "Enter") {
      taken(event);
      go(event.shiftKey ? -1 : 1);
    } else if (event.key === "Escape") {
      taken(event);
      field.value = "";
      find();
      field.blur();
    }
  }

  return {
    element,
    hits,
    show(now) {
      const isMoved = moment?.place !== now.place;
      moment = now;
      const isMore = field.value !== "" && sought < now.run.facts.length;
      if (isMore) frame ||= requestAnimationFrame(goOn);
      else if (isMoved && found.length > 0) tell();
    },
  };
}
