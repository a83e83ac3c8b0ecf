// A text area with the numbers of its lines, and bars behind those that are marked.
import type { Mistake } from "../data/core";
import { el, text } from "../drawing/dom";
import {
  above, charactersBefore, lineHeight, type Marks, scrollTo, type TextField,
} from "./text-field";

export class Field implements TextField {
  private readonly area = el("textarea", { "aria-label": "Text of the scenario", spellcheck: false,
    wrap: "off", autocapitalize: "off", on: { input: () => this.onInput(),
      scroll: () => this.onScroll(), keydown: (event) => this.onKey(event) } });
  private readonly numbers = el("div", { className: "numbers" });
  private readonly bars = el("div", { className: "bars" });
  readonly element = el("div", { className: "sheet" },
    el("div", { className: "under", "aria-hidden": true }, this.bars, this.numbers), this.area);
  private lines = 0;

  /** Calls `edited` after each edit of the person. */
  constructor(private readonly edited: () => void) {}

  get text(): string {
    return this.area.value;
  }

  set text(now: string) {
    const { selectionStart, selectionEnd } = this.area;
    this.area.value = now;
    this.area.setSelectionRange(selectionStart, selectionEnd);
  }

  get hasFocus(): boolean {
    return document.activeElement === this.area;
  }

  focus(): void {
    this.area.focus({ preventScroll: true });
  }

  mark({ mine, acted, mistakes }: Marks): void {
    this.count();
    const bar = (at: number, look: string, words = ""): HTMLElement => {
      const element = el("div", { className: look }, words);
      element.style.top = `${above + (at - 1) * lineHeight}px`;
      return element;
    };
    this.bars.replaceChildren(
      ...mine.map((at, i) => bar(at, "mine", mine[i - 1] === at - 1 ? "" : "your click")),
      ...(acted > 0 ? [bar(acted, "acted")] : []),
      ...mistakes.map(({ line }) => bar(line, "wrong")));
  }

  reveal(line: number): void {
    scrollTo(line, this.area);
  }

  goTo({ line, column }: Mistake): void {
    const lines = this.area.value.split("\n");
    const start = lines.slice(0, line - 1).reduce((sum, each) => sum + each.length + 1, 0);
    const place = start + charactersBefore(column, lines[line - 1] ?? "");
    this.area.focus();
    this.area.setSelectionRange(place, place);
    this.reveal(line);
  }

  private count(): void {
    const count = this.area.value.split("\n").length;
    if (count === this.lines) return;
    this.lines = count;
    text(this.numbers, Array.from({ length: count }, (_, i) => i + 1).join("\n"));
  }

  private onInput(): void {
    this.count();
    this.edited();
  }

  private onScroll(): void {
    const { scrollTop } = this.area;
    this.numbers.style.transform = this.bars.style.transform = `translateY(${-scrollTop}px)`;
  }

  // Enter keeps the indentation.
  private onKey(event: KeyboardEvent): void {
    if (event.key === "Escape") return this.area.blur();
    if (event.key !== "Enter" || event.isComposing || event.shiftKey) return;
    const { value, selectionStart } = this.area;
    const before = value.slice(value.lastIndexOf("\n", selectionStart - 1) + 1, selectionStart);
    const depth = /^ */.exec(before)![0];
    if (depth === "") return;
    event.preventDefault();
    this.area.setRangeText(`\n${depth}`, selectionStart, this.area.selectionEnd, "end");
    this.onInput();
  }
}
