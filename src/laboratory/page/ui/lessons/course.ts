// The course: the page's scenarios that are lessons, and those that the learner has solved.
import { el } from "../drawing/dom";
import type { Lesson } from "./lesson";
import { isLesson } from "./task";

interface Scenario {
  path: string;
  title: string;
  text: string;
}

const store = "raftlab-solved";
/** The paths under which a lab of version 0.1 remembers the first lessons. */
const moved = new Map([
  ["challenge/1-basic-election", "course/01-an-election"],
  ["challenge/2-log-replication", "course/02-a-command"],
  ["challenge/3-leader-failure", "course/03-the-leader-fails"],
]);

export class Course {
  /** The lessons on the shelf, by the number in the title. Those without a number come first. */
  readonly places: number[];
  private readonly known = new Set<string>();

  constructor(private readonly shelf: Scenario[]) {
    const numberOf = (place: number): number => parseInt(shelf[place]!.title, 10) || 0;
    this.places = shelf.flatMap(({ text }, place) => (isLesson(text) ? [place] : []))
      .sort((a, b) => numberOf(a) - numberOf(b));
  }

  /** The paths of the solved lessons. Other tabs add to them. */
  private get solved(): Set<string> {
    for (const path of remembered()) this.known.add(moved.get(path) ?? path);
    return this.known;
  }

  get lessons(): Lesson[] {
    const { solved } = this;
    return this.places.map((place) => {
      const { path, title } = this.shelf[place]!;
      return { title, isSolved: solved.has(path) };
    });
  }

  /** The number of the lesson with this title, from 0, even if its text was changed; or -1. */
  find(title: string): number {
    return this.places.findIndex((place) => this.shelf[place]!.title === title);
  }

  noteSolved(number: number): void {
    const { path } = this.shelf[this.places[number] ?? -1] ?? {};
    if (path === undefined) return;
    const solved = this.solved.add(path);
    try {
      localStorage.setItem(store, JSON.stringify([...solved].slice(-500)));
    } catch {
      // The browser may forbid storage. Then the page forgets the lesson when it closes.
    }
  }
}

function remembered(): string[] {
  try {
    const paths: unknown = JSON.parse(localStorage.getItem(store) ?? "[]");
    return Array.isArray(paths) ? paths.filter((path) => typeof path === "string") : [];
  } catch {
    return [];
  }
}

/** A dialog that closes when a lesson is chosen. */
export function listOf(course: Course, choose: (lesson: number) => void): HTMLDialogElement {
  const dialog = el("dialog", { className: "help", "aria-label": "Lessons",
    on: { close: () => dialog.remove() } });
  dialog.append(
    el("div", { className: "ph" }, el("h2", {}, "Lessons"), el("span", { className: "sp" }),
      el("button", { type: "button", className: "btn quiet ic", "aria-label": "Close (Esc)",
        on: { click: () => dialog.close() } }, "✕")),
    el("ul", { className: "course" }, ...course.lessons.map(({ title, isSolved }, i) =>
      el("li", {}, el("button", { type: "button", on: { click: () => {
        dialog.close();
        choose(i);
      } } }, el("span", {}, title), isSolved && el("span", { className: "small" }, "solved"))))));
  return dialog;
}
