// A table of all facts. Only the rows in sight exist, but screen readers learn the number of all.
import { clock } from "../controls/time-bar";
import type { Control, Moment, Part } from "../data/moment";
import type { Run } from "../data/run";
import { attribute, el, taken, text } from "../drawing/dom";
import { searchBox } from "./search-box";

export interface Facts extends Part {
  /** The field that searches the facts; it belongs beside the tabs. */
  readonly search: HTMLElement;
}

const rowHeight = 26;
const headHeight = 28;
const columns = ["fact", "time", "server", "kind", "description", "reason"];

interface Row {
  element: HTMLTableRowElement;
  link: HTMLButtonElement;
  cells: HTMLElement[];
}

/** `reveal`: brings the table into sight. */
export function facts(control: Control, reveal: () => void): Facts {
  let run: Run | null = null;
  let known = 0;  // facts
  let moment: Moment | null = null;
  let top = 0;  // of the visible part, in pixels
  let height = 0;
  let shownPlace = -1;
  const rows: Row[] = [];
  const search = searchBox(control, reveal, () => draw());

  const body = el("tbody");
  const table = el("table", { className: "facts", "aria-label": "Facts" },
    el("thead", {}, el("tr", { "aria-rowindex": 1 },
      ...columns.map((name) => el("th", { scope: "col" }, name)))), body);
  const all = el("div", { className: "all" }, table);
  const element = el("div", { className: "facts-view", tabIndex: 0, role: "group",
    "aria-label": "Facts. The arrow keys choose the previous or next one.",
    on: { scroll: onScroll, click: onClick, keydown: onKey } }, all);
  new ResizeObserver(() => {
    height = element.clientHeight;
    if (height > 0 && moment) follow(moment.place, true);
    draw();
  }).observe(element);

  function onScroll(): void {
    top = element.scrollTop;
    draw();
  }

  function onClick({ target }: MouseEvent): void {
    const row = target instanceof Element ? target.closest<HTMLElement>("tbody tr") : null;
    if (row) control.goTo(Number(row.dataset["place"]));
  }

  function onKey(event: KeyboardEvent): void {
    const by = { ArrowUp: -1, ArrowDown: 1 }[event.key];
    if (by === undefined || !moment) return;
    taken(event);
    control.goTo(Math.max(0, Math.min(moment.run.facts.length - 1, moment.place + by)));
  }

  // Scrolls to a fact that is out of sight.
  function follow(place: number, isFar: boolean): void {
    const y = place * rowHeight;
    const room = height - headHeight - rowHeight;
    if (y >= top && y <= top + room) return;
    const to = isFar ? y - room / 2 : y < top ? y : y - room;
    const least = Math.max(0, (run?.facts.length ?? 0) * rowHeight + headHeight - height);
    top = Math.max(0, Math.min(least, to));
    element.scrollTop = top;
  }

  function draw(): void {
    if (!run || !moment || height <= 0) return;
    const first = Math.max(0, Math.floor(top / rowHeight) - 2);
    const count = Math.min(run.facts.length - first, Math.ceil(height / rowHeight) + 4);
    while (rows.length < count) rows.push(newRow());
    if (body.childElementCount !== count) {
      body.replaceChildren(...rows.slice(0, count).map((row) => row.element));
    }
    table.style.marginTop = `${first * rowHeight}px`;
    for (let i = 0; i < count; ++i) fill(rows[i]!, first + i, run, moment.place, search.hits);
  }

  return {
    element,
    search: search.element,
    show(now) {
      moment = now;
      search.show(now);
      run = now.run;
      if (known !== run.facts.length) {
        known = run.facts.length;
        all.style.height = `${run.facts.length * rowHeight + headHeight}px`;
        attribute(table, "aria-rowcount", run.facts.length + 1);
      }
      if (height <= 0) return;
      if (shownPlace !== now.place) follow(now.place, Math.abs(now.place - shownPlace) > 30);
      shownPlace = now.place;
      draw();
    },
  };
}

function newRow(): Row {
  const link = el("button", { type: "button", tabIndex: -1 });
  const cells = columns.map((_, column) => el("td", {}, column === 0 && link));
  return { element: el("tr", {}, ...cells), link, cells };
}

function fill(row: Row, place: number, run: Run, present: number, hits: Set<number>): void {
  const { element, link, cells } = row;
  attribute(element, "aria-current", place === present ? "true" : null);
  attribute(element, "class", hits.has(place) ? "found" : null);
  if (element.dataset["place"] === String(place)) return;
  const fact = run.facts[place]!;
  element.dataset["place"] = String(place);
  attribute(element, "aria-rowindex", place + 2);
  attribute(element, "data-odd", String(fact.step % 2));
  text(link, place + 1);
  attribute(link, "aria-label", `Go to fact ${place + 1}`);
  const words = [clock(fact.time), fact.server ?? "–", fact.kind, run.deeds[place] ?? "",
    fact.reason ?? ""];
  words.forEach((word, i) => {
    const short = word.length > 300 ? `${word.slice(0, 300)}…` : word;
    text(cells[i + 1]!, short);
    attribute(cells[i + 1]!, "title", i > 2 ? short : null);
  });
}
