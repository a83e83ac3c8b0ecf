// The scenario as text beside the run. The page plays each edit. Mistakes and warnings appear below
// the text, and the picture waits for a text without mistakes.
import type { Checked, Mistake } from "../data/core";
import { el, text } from "../drawing/dom";
import { Field } from "./field";

/** Milliseconds without a key after which the text is played. */
const patience = 350;

export interface Written {
  /** The same object as long as the scenario is the same one. */
  scenario: object;
  text: string;
  checked: Checked;
  /** Lines that clicks have added, from 1. */
  mine: number[];
}

export interface Acts {
  /** The person has changed the text, by as little as a letter. */
  type(text: string): void;
  /** The person has stopped typing. */
  rest(): void;
  /** The panel was opened or closed. */
  toggled(): void;
}

export class Editor {
  private readonly field = new Field(() => this.onEdit());
  private readonly count = el("span", { className: "badge wrong", hidden: true });
  private readonly mistakes = el("ul", { "aria-label": "Mistakes" });
  private readonly warnings = el("ul", { className: "warnings", "aria-label": "Warnings" });
  private readonly note = el("p", { className: "small", role: "status" });
  readonly element = el("section", { className: "panel text", "aria-label": "Scenario text",
    hidden: true },
    el("div", { className: "ph" }, el("h2", {}, "Scenario"), this.count,
      el("span", { className: "sp" }), el("button", { type: "button", className: "btn quiet ic",
        "aria-label": "Close the scenario", title: "Close (E)",
        on: { click: () => this.open(false) } }, "✕")),
    this.field.element,
    el("div", { className: "foot" }, this.mistakes, this.warnings, this.note));

  private timer = 0;
  private shown: Written | null = null;
  private acted = 0;

  constructor(private readonly acts: Acts) {}

  get isOpen(): boolean {
    return !this.element.hidden;
  }

  open(isOpen: boolean): void {
    if (isOpen === this.isOpen) return;
    this.element.hidden = !isOpen;
    this.acts.toggled();
    if (!isOpen) return;
    this.element.scrollIntoView({ block: "nearest" });  // on a phone it may be far away
    this.field.focus();
    const { checked, mine } = this.shown!;
    this.field.reveal(checked.mistakes[0]?.line ?? mine.at(-1) ?? Math.max(1, this.acted));
  }

  show(now: Written): void {
    const before = this.shown;
    this.shown = now;
    if (now.scenario === before?.scenario) this.field.text = now.text;
    else this.field.begin(now.text);
    this.field.mark(now.mine, this.acted);
    if (now.mine.length > (before?.mine.length ?? 0)) this.field.reveal(now.mine.at(-1)!);
    if (now.checked !== before?.checked) this.list(now.checked);
  }

  /** Marks the line of the latest step; 0: none. */
  mark(acted: number): void {
    if (acted === this.acted) return;
    this.acted = acted;
    this.field.mark(this.shown?.mine ?? [], acted);
    if (acted > 0 && !this.field.hasFocus) this.field.reveal(acted);
  }

  private list(checked: Checked): void {
    const { mistakes, warnings } = checked;
    this.field.underline(checked);
    this.count.hidden = mistakes.length === 0;
    text(this.count, mistakes.length === 1 ? "1 mistake" : `${mistakes.length} mistakes`);
    text(this.note, mistakes.length > 0 ? "The picture shows this text once it has no mistakes."
      : "The page plays your text at once.");
    this.mistakes.replaceChildren(...mistakes.map((each) => this.item(each, "")));
    this.warnings.replaceChildren(...warnings.map((each) => this.item(each, "warning: ")));
  }

  private item(mistake: Mistake, kind: string): HTMLElement {
    return el("li", {}, el("button",
      { type: "button", on: { click: () => this.field.goTo(mistake) } },
      el("b", {}, `${mistake.line}:${mistake.column}`), ` ${kind}${mistake.message}`));
  }

  private onEdit(): void {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.acts.rest(), patience);
    this.acts.type(this.field.text);
  }
}
