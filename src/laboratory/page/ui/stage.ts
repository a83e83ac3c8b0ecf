// Shows one run at a time, with a line for short messages. Both entries begin here: main.ts shows
// the runs in the file, and lab.ts runs scenarios itself.
import { followTheme } from "./controls/header";
import { Unreadable } from "./data/packed";
import { arrange, el, text } from "./drawing/dom";
import type { Shown } from "./page";

export class Stage {
  shown: Shown | null = null;
  private readonly message = el("div", { className: "toast", role: "status" });
  private timer = 0;

  constructor() {
    followTheme(() => this.shown?.redraw());  // first, so that a dark page is dark while it opens
    addEventListener("resize", () => this.shown?.redraw());
  }

  say(words: string): void {
    text(this.message, words);
    clearTimeout(this.timer);
    this.timer = setTimeout(() => text(this.message, ""), 5000 + 50 * words.length);
  }

  /** Replaces the previous run. Calls `make` after that one has released the keys. */
  show(title: string, make: () => Shown): void {
    this.shown?.leave();
    // The menu is new, too: the focus returns to it.
    const hadFocus = document.activeElement?.matches("header select");
    // The new parts are empty until they draw, and a shorter page would scroll.
    const { style, offsetHeight } = document.body;
    style.minHeight = `${offsetHeight}px`;
    requestAnimationFrame(() => requestAnimationFrame(() => style.removeProperty("min-height")));
    this.shown = make();
    document.title = `${title} · Raftlab`;
    arrange(document.body, [...this.shown.elements, this.message]);
    if (hadFocus) document.querySelector<HTMLElement>("header select")?.focus();
  }

  /** Replaces the run by a screen without one. */
  showOnly(elements: HTMLElement[]): void {
    this.shown?.leave();
    this.shown = null;
    document.title = "Raftlab";
    arrange(document.body, [...elements, this.message]);
  }
}

/** Runs an entry. If it fails, the page says why and shows nothing else. */
export function enter(main: (stage: Stage) => Promise<void>): void {
  main(new Stage()).catch((error: unknown) => {
    if (!(error instanceof Unreadable)) console.error(error);
    const words = error instanceof Unreadable ? error.message : "This page cannot show its runs.";
    document.body.replaceChildren(el("main", { className: "unreadable" },
      el("h1", {}, "Raftlab"), el("p", { role: "alert" }, words)));
  });
}
