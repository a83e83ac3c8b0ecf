// The scenario as text beside the run. The page plays each edit. Mistakes appear below the text,
// and the picture keeps the last text without mistakes.
import type { Mistake } from "../data/core";
import { el, text } from "../drawing/dom";
import { Field } from "./field";
import type { TextField } from "./text-field";

/** Milliseconds without a key after which the text is played. */
const patience = 350;

export interface Written {
  text: string;
  mistakes: Mistake[];
  /** Lines that clicks have added, from 1. */
  mine: number[];
  /** Another scenario has opened. Edits not yet played are lost. */
  isNew: boolean;
}

export class Editor {
  private readonly field: TextField = new Field(() => this.onEdit());
  private readonly count = el("span", { className: "badge wrong", hidden: true });
  private readonly mistakes = el("ul", { "aria-label": "Mistakes" });
  private readonly note = el("p", { className: "small", role: "status" });
  readonly element = el("section", { className: "panel text", "aria-label": "Scenario text",
    hidden: true },
    el("div", { className: "ph" }, el("h2", {}, "Scenario"), this.count,
      el("span", { className: "sp" }), el("button", { type: "button", className: "btn quiet ic",
        "aria-label": "Close the scenario", title: "Close (E)",
        on: { click: () => this.open(false) } }, "✕")),
    this.field.element, el("div", { className: "foot" }, this.mistakes, this.note));

  private timer = 0;
  private mine: number[] = [];
  private wrong: Mistake[] = [];
  private acted = 0;

  /** Calls `write` after an edit, and `changed` after the panel was opened or closed. */
  constructor(
    private readonly write: (text: string) => void, private readonly changed: () => void,
  ) {}

  get isOpen(): boolean {
    return !this.element.hidden;
  }

  open(isOpen: boolean): void {
    if (isOpen === this.isOpen) return;
    this.element.hidden = !isOpen;
    this.changed();
    if (!isOpen) return;
    this.element.scrollIntoView({ block: "nearest" });  // on a phone it may be far away
    this.field.focus();
    this.field.reveal(this.mine.at(-1) ?? Math.max(1, this.acted));
  }

  show({ text: now, mistakes, mine, isNew: isOther }: Written): void {
    if (isOther) {
      clearTimeout(this.timer);
      this.timer = 0;
    }
    // Keeps an edit that is not yet played.
    if (this.timer === 0 && this.field.text !== now) this.field.text = now;
    const isNew = mine.some((each) => !this.mine.includes(each)) && mine.length > this.mine.length;
    this.mine = mine;
    this.wrong = mistakes;
    this.draw();
    if (isNew) this.field.reveal(mine.at(-1)!);
    this.count.hidden = mistakes.length === 0;
    text(this.count, mistakes.length === 1 ? "1 mistake" : `${mistakes.length} mistakes`);
    text(this.note, mistakes.length > 0 ? "The picture shows the last text without mistakes."
      : "The page plays your text at once.");
    this.mistakes.replaceChildren(...mistakes.map((mistake) => el("li", {}, el("button",
      { type: "button", on: { click: () => this.field.goTo(mistake) } },
      el("b", {}, `${mistake.line}:${mistake.column}`), ` ${mistake.message}`))));
  }

  /** Marks the line of the latest step; 0: none. */
  mark(acted: number): void {
    if (acted === this.acted) return;
    this.acted = acted;
    this.draw();
    if (acted > 0 && !this.field.hasFocus) this.field.reveal(acted);
  }

  private draw(): void {
    this.field.mark({ mine: this.mine, acted: this.acted, mistakes: this.wrong });
  }

  private onEdit(): void {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => {
      this.timer = 0;
      this.write(this.field.text);
    }, patience);
  }
}
