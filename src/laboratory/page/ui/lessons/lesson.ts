// The panel of a lesson: what to look for, the task, and what happened once it is solved.
import { clock } from "../controls/time-bar";
import type { Moment, Part } from "../data/moment";
import type { DeadEnd, Task } from "../data/run";
import { arrange, attribute, el, svg, text } from "../drawing/dom";
import { prose } from "../drawing/prose";
import { tick } from "../drawing/shapes";
import { nextSteps } from "./next-steps";

export interface Lesson {
  title: string;
  isSolved: boolean;
}

export interface LessonParts {
  title: string;
  about: string;
  /** The task of a run that grows may change. */
  task(): Task;
  course(): Lesson[];
  /** The number of this lesson in the course; -1: it is not part of it. */
  number: number;
}

export interface LessonActs {
  choose(lesson: number): void;
  showAll(): void;
  /** Discards the learner's changes. */
  beginAgain(): void;
  /** The learner has seen the result of a solution. */
  solved(lesson: number): void;
}

/**
 * `coming`: the run solves the task, but the learner has not seen that moment yet. `late`: no click
 * can solve it from this moment on.
 */
type Outcome = "open" | "coming" | "solved" | "late" | "missed" | "forbidden" | "refused";

/** The panel and an open hint stay while the learner changes the run. */
export class LessonPanel implements Part {
  private readonly heading = el("h2");
  private readonly body = el("div", { className: "in", tabIndex: 0, role: "group",
    "aria-label": "Text of the lesson" });
  private readonly wanted = el("p");
  private readonly status = el("div", { role: "status" });
  private readonly buttons = el("div", { className: "row" });
  private readonly job = el("div", { className: "job" },
    el("h3", {}, "Your task"), this.wanted, this.status, this.buttons);
  /** A phone has room for the first lines alone, if the ring is to stay in sight. */
  private readonly unfold: HTMLElement = el("button", { type: "button",
    className: "btn sm unfold", "aria-expanded": "false",
    on: { click: () => this.toggleText() } }, "Read all");
  readonly element = el("section", { className: "panel les", "aria-label": "Lesson" },
    el("div", { className: "ph" }, this.heading, el("span", { className: "sp" }), this.unfold,
      el("button", { type: "button", className: "btn sm quiet",
        on: { click: () => this.acts.showAll() } }, "All lessons")),
    this.body, this.job);

  private parts: LessonParts | null = null;
  private title = el("h3");
  private about: HTMLElement[] = [];
  private hint: HTMLElement | null = null;
  private written = "";
  private outcome: Outcome | null = null;

  constructor(private readonly acts: LessonActs) {}

  /** Call this for each run of a lesson, before the page shows it. */
  begin(parts: LessonParts): void {
    const { about, number, title } = parts;
    const task = parts.task();
    this.parts = parts;
    this.outcome = null;
    const count = parts.course().length;
    text(this.heading, number < 0 ? "Lesson" : `Lesson ${number + 1} of ${count}`);
    const key = JSON.stringify([title, about, task.text, task.hint]);
    if (key === this.written) return;
    this.written = key;
    this.body.scrollTop = 0;
    this.title = el("h3", {}, title.replace(/^\d+\. /, ""));
    this.about = paragraphs(about);
    this.hint?.remove();
    this.hint = task.hint === "" ? null
      : el("details", {}, el("summary", {}, "Show me a way"), ...paragraphs(task.hint));
    if (this.hint) this.job.append(this.hint);
  }

  show(moment: Moment): void {
    const task = this.parts!.task();
    // Going back in time does not take the explanation away.
    const outcome = this.outcome === "solved" ? "solved" : outcomeAt(task, moment);
    if (outcome === this.outcome) return;
    this.outcome = outcome;
    if (outcome === "solved") this.acts.solved(this.parts!.number);
    const hadFocus = this.element.contains(document.activeElement);
    this.draw(task, outcome, moment.run.deadEnd);
    // The button that led here is gone.
    if (hadFocus && !this.element.contains(document.activeElement)) {
      this.body.focus({ preventScroll: true });
    }
  }

  private toggleText(): void {
    const isWhole = this.body.classList.toggle("whole");
    attribute(this.unfold, "aria-expanded", String(isWhole));
    text(this.unfold, isWhole ? "Fold" : "Read all");
  }

  private draw(task: Task, outcome: Outcome, deadEnd?: DeadEnd | null): void {
    const { number } = this.parts!;
    const course = this.parts!.course();
    const isSolved = outcome === "solved";
    const closing = isSolved && task.closing !== "" &&
      [el("h4", {}, "What happened"), ...paragraphs(task.closing)];
    const isLast = number >= 0 && number + 1 === course.length;
    arrange(this.body, [...(number >= 0 ? [progress(course, number, this.acts)] : []),
      this.title, ...(closing || this.about), ...(isSolved && isLast ? [nextSteps()] : [])]);
    attribute(this.job, "class", isSolved ? "job solved" : "job");
    this.wanted.replaceChildren(sign(isSolved), el("span", {}, ...prose(task.text)));
    const words = wordsFor(task, outcome, deadEnd);
    this.status.replaceChildren(...(outcome === "late" ? prose(words, true) : [words]));
    if (this.hint) this.hint.hidden = isSolved;
    const button = (look: string, name: string, click: () => void): HTMLElement =>
      el("button", { type: "button", className: `btn sm ${look}`, on: { click } }, name);
    const hasNext = isSolved && number >= 0 && !isLast;
    this.buttons.replaceChildren(
      ...(hasNext ? [button("go", "Next lesson", () => this.acts.choose(number + 1))] : []),
      button("", "Try again", () => this.acts.beginAgain()));
  }
}

function outcomeAt({ solved, forbidden, objection }: Task, { run, place, time }: Moment): Outcome {
  if (forbidden) return "forbidden";
  if (objection) return "refused";
  if (solved !== null) return time >= solved ? "solved" : "coming";
  if (run.deadEnd && place >= run.deadEnd.place) return "late";
  return !run.goesOn && time >= run.end ? "missed" : "open";
}

function wordsFor(task: Task, outcome: Outcome, deadEnd?: DeadEnd | null): string {
  const { solved, forbidden, objection } = task;
  switch (outcome) {
    case "open": return "";
    case "coming": return "Watch what follows.";
    case "solved": return `Solved at ${clock(solved!)}.`;
    case "late":
      return `Too late: at ${clock(deadEnd!.time)}, ${deadEnd!.reason}. ` +
        "No click can solve the task from here. Go back in time, or try again.";
    case "missed": return "The run has ended, and the task is not solved.";
    case "refused":
      return `This is no longer the lesson of the course: ${objection}. Undo that, or give ` +
        "the scenario another title to make it a lesson of your own.";
    case "forbidden":
      return `This task does not allow “${forbidden!.action}” (line ${forbidden!.line}).`;
  }
}

const paragraphs = (words: string): HTMLElement[] =>
  words.trim().split(/\n\s*\n/).filter(Boolean).map((each) => el("p", {}, ...prose(each)));

function progress(course: Lesson[], number: number, acts: LessonActs): HTMLElement {
  return el("nav", { className: "prog", "aria-label": "Lessons" }, ...course.map((each, i) => {
    const name = `Lesson ${i + 1}${each.isSolved ? ", solved" : ""}`;
    const button = el("button", { type: "button", "aria-label": name, title: each.title,
      className: each.isSolved ? "d" : "", on: { click: () => acts.choose(i) } });
    if (i === number) attribute(button, "aria-current", "step");
    return button;
  }));
}

const sign = (isSolved: boolean): SVGSVGElement =>
  svg("svg", { width: 20, height: 20, viewBox: "-10 -10 20 20", "aria-hidden": "true" },
    ...(isSolved ? [svg("circle", { r: 9, fill: "var(--ink)" }), tick(0.9, "var(--panel)", 2)]
      : [svg("circle", { r: 8.5, fill: "none", stroke: "currentColor", "stroke-width": 2 }),
        svg("circle", { r: 3.5, fill: "currentColor" })]));
