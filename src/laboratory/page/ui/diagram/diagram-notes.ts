// Notes on a space-time diagram: those on a server at its lane, the others above all lanes.
import type { Run } from "../data/run";
import { countWhile } from "../data/telling";
import { svg } from "../drawing/dom";
import { textWidth } from "../drawing/text-width";
import { halfBand, xOf, yOf, type Boxes, type Sight } from "./sight";

interface Note {
  place: number;
  time: number;
  server: number | null;
  text: string;
  rank: number;
  alarm: boolean;
}

/** The notes of a whole run. */
export class Notes {
  /** By time. */
  private readonly all: Note[] = [];
  private readonly servers: Map<string, number>;
  private readonly known = { notes: 0, marks: 0 };

  constructor(private readonly run: Run) {
    this.servers = new Map(run.servers.map((name, server) => [name, server]));
  }

  /** Adds the notes by which the run has grown. */
  grow(): void {
    const { run: { notes, marks }, known } = this;
    const ranks = new Map(notes.slice(known.notes));
    const alarms = new Set(marks.slice(known.marks).filter(([, mark]) => mark === "violation")
      .map(([place]) => place));
    for (const place of alarms) ranks.set(place, 0);
    for (const [place, rank] of [...ranks].sort(([a], [b]) => a - b)) {
      this.all.push(this.noteOf(place, rank, alarms.has(place)));
    }
    [known.notes, known.marks] = [notes.length, marks.length];
  }

  between(from: number, to: number): Note[] {
    const { all } = this;
    return all.slice(countWhile(all.length, (i) => all[i]!.time < from),
      countWhile(all.length, (i) => all[i]!.time <= to));
  }

  private noteOf(place: number, rank: number, alarm: boolean): Note {
    const fact = this.run.facts[place]!;
    const server = this.servers.get(fact.server ?? "") ?? null;
    const deed = this.run.deeds[place] ?? "";
    const name = `${fact.server} `;
    const text = server !== null && deed.startsWith(name) ? deed.slice(name.length) : deed;
    return { place, time: fact.time, server, text: shorten(text), rank, alarm };
  }
}

// Cuts the text at a blank if possible.
function shorten(text: string, most = 46): string {
  const plain = text.slice(0, 200).replace(/\s+/g, " ");
  if (plain.length <= most) return plain;
  const end = plain.lastIndexOf(" ", most);
  return `${plain.slice(0, end > most / 2 ? end : most)}…`;
}

/** A note as drawn. */
export interface Remark {
  place: number;
  element: SVGGElement;
  text: SVGTextElement;
  /** The left end, base line and width of the text. */
  x: number;
  y: number;
  width: number;
  /** The left end in the window, which is another one near an edge; null: it is hidden. */
  shownAt: number | null;
}

export function drawNotes(
  sight: Sight, notes: Notes, from: number, to: number, boxes: Boxes,
): Remark[] {
  const inSight = notes.between(from, to)
    .filter((note) => sight.only === null || note.server === null || note.server === sight.only)
    .sort((a, b) => a.rank - b.rank || a.place - b.place)
    .slice(0, 300);
  return inSight.flatMap((note) => drawNote(sight, note, boxes));
}

function drawNote(sight: Sight, note: Note, boxes: Boxes): Remark[] {
  const x = Math.round(xOf(sight, note.time)) + 0.5;
  // In a narrow window the text is shorter, so that it can be seen whole.
  const words = shorten(note.text, Math.max(16, Math.floor(sight.window / 9)));
  // An alarm is bold.
  const width = textWidth(words) * (note.alarm ? 1.18 : 1) + 8;
  const bottom = yOf(sight, sight.run.servers.length - 0.5);
  const reach = halfBand(sight) + 4;
  const rows = note.server === null ? [[14, sight.top]]
    : sight.lane < 32 ? []
    : [-1, 1].map((side) => {
      const middle = yOf(sight, note.server!);
      return [middle + side * (reach + 8) + 4, middle + side * reach];
    });
  for (const [y, end] of rows as [number, number][]) {
    if (y > bottom || !boxes.take(x, y - 11, width, 14)) continue;
    const text = svg("text", { class: "hal", x: x + 5, y }, words);
    text.style.fontWeight = note.alarm ? "600" : "500";
    if (note.alarm) text.style.fill = "var(--alarm)";
    const line = svg("path", { d: `M${x} ${y < end ? y - 10 : y + 3}V${end}`, fill: "none",
      stroke: note.alarm ? "var(--alarm-line)" : "var(--edge)" });
    const element = svg("g", null, line, text);
    return [{ place: note.place, element, text, x, y, width, shownAt: x }];
  }
  return [];
}
