// A menu that opens beside a server, a link, a message or a button.
import { el, taken, text } from "../drawing/dom";

export interface Item {
  name: string;
  /** The key that chooses it while the menu is open. */
  key?: string;
  picture?: SVGElement;
  act(): void;
}

const keyName = (key: string): string => (key.length === 1 ? key.toUpperCase() : key);

export class Popup {
  readonly element = el("div", { className: "menu popup", role: "menu", tabIndex: -1,
    hidden: true });
  private readonly title = el("p", { "aria-hidden": true });
  private items: Item[] = [];
  private buttons: HTMLButtonElement[] = [];
  private opener: HTMLElement | null = null;

  /** Calls `closed` after the menu has closed. */
  constructor(private readonly closed: () => void) {
    this.element.addEventListener("keydown", (event) => this.onKey(event));
    document.addEventListener("pointerdown", ({ target }) => {
      if (target instanceof Node && !this.element.contains(target)) this.close();
    }, { capture: true });
  }

  get isOpen(): boolean {
    return !this.element.hidden;
  }

  /** Opens beside `box`, away from `middle`, so that the ring stays in sight. */
  open(title: string, items: Item[], box: DOMRect, middle: number): void {
    if (items.length === 0) return;
    const focused = document.activeElement;
    // After a click with the mouse, the keys of the page act again.
    const isByKey = focused instanceof HTMLElement && focused.matches(":focus-visible");
    this.opener = isByKey ? focused : null;
    this.items = items;
    this.buttons = items.map((item) => el("button", { type: "button", role: "menuitem",
      tabIndex: -1, on: { click: () => this.choose(item) } },
      item.name, item.picture,
      item.key && el("kbd", { "aria-hidden": true }, keyName(item.key))));
    text(this.title, title);
    this.element.setAttribute("aria-label", title);
    this.element.replaceChildren(this.title, ...this.buttons);
    this.element.hidden = false;
    this.element.scrollTop = 0;
    this.place(box, middle);
    this.buttons[0]!.focus({ preventScroll: true });
  }

  close(): void {
    if (!this.isOpen) return;
    this.element.hidden = true;
    this.closed();
  }

  private place(box: DOMRect, middle: number): void {
    const { offsetWidth: wide, offsetHeight: high } = this.element;
    const room = document.documentElement.clientWidth;
    const sides = [box.right + 8, box.left - wide - 8];
    if ((box.left + box.right) / 2 < middle) sides.reverse();
    const beside = sides.find((x) => x >= 8 && x + wide <= room - 8);
    const below = box.bottom + high + 8 <= innerHeight ? box.bottom + 8 : box.top - high - 8;
    const x = beside ?? Math.max(8, Math.min(room - wide - 8, (box.left + box.right - wide) / 2));
    const y = beside === undefined ? below : box.top;
    this.element.style.left = `${x}px`;
    this.element.style.top = `${Math.max(8, Math.min(innerHeight - high - 8, y))}px`;
  }

  private choose(item: Item): void {
    this.leave();
    item.act();
  }

  private leave(): void {
    if (this.opener) this.opener.focus({ preventScroll: true });
    else (document.activeElement as HTMLElement).blur();
    this.close();
  }

  private onKey(event: KeyboardEvent): void {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const at = this.buttons.indexOf(document.activeElement as HTMLButtonElement);
    const last = this.buttons.length - 1;
    const to = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: last }[event.key];
    const item = this.items.find(({ key }) => key?.toLowerCase() === event.key.toLowerCase());
    if (to !== undefined) this.buttons[(to + this.buttons.length) % this.buttons.length]!.focus();
    else if (item) this.choose(item);
    else if (event.key === "Escape" || event.key === "Tab") this.leave();
    else return;
    taken(event);
  }
}
