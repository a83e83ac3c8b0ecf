// Which panels a page shows. A lesson and free play begin calmly, with the ring and few others; a
// button adds the rest.
import type { Panel } from "../data/run";
import { attribute, el } from "../drawing/dom";

const tabs: Partial<Record<Panel, string>> = { diagram: "space-time", servers: "servers" };

export class Panels {
  readonly button = el("button", { type: "button", className: "btn quiet",
    title: "Messages, facts, the diagram and the scenario",
    on: { click: () => this.toggle() } }, "Details");
  /** Whether the page shows only the chosen panels. */
  isCalm = false;

  /**
   * `chosen`: undefined for a page that always shows all. `reveal` brings the added panels into
   * view.
   */
  constructor(private readonly chosen: Panel[] | undefined, private readonly changed: () => void,
    private readonly reveal: () => void) {
    this.button.hidden = chosen === undefined;
    this.showAll(false);
  }

  /** The tab of the dock that a calm page shows, if any. */
  get tab(): string | undefined {
    return this.chosen?.map((panel) => tabs[panel]).find(Boolean);
  }

  showAll(wanted: boolean): void {
    this.isCalm = this.chosen !== undefined && !wanted;
    attribute(this.button, "aria-expanded", String(!this.isCalm));
    this.changed();
  }

  /** Whether the button has added panels. */
  get isOpen(): boolean {
    return this.chosen !== undefined && !this.isCalm;
  }

  toggle(): void {
    this.showAll(this.isCalm);
    if (this.isOpen) this.reveal();
    else this.button.focus();
  }

  has(panel: Panel | "dock"): boolean {
    if (!this.isCalm) return true;
    return panel === "dock" ? this.tab !== undefined : this.chosen!.includes(panel);
  }
}
