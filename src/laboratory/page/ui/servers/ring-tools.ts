// The pointer and the keyboard on the ring of a lab. A click on a server, a link or a message opens
// a menu of actions, and a line across links cuts them.
import { foremost } from "../data/cluster";
import type { Moment } from "../data/moment";
import { attribute, el, svg } from "../drawing/dom";
import type { Flight } from "../drawing/flights";
import { messagesOf, type Way } from "./actions";
import { shownShare } from "./ring-flights";
import { type Layout, onWay } from "./ring-layout";

interface Point {
  x: number;
  y: number;
}

export interface RingActs {
  server(server: number, box: DOMRect): void;
  /** A key that acts on servers was pressed on this one. */
  key(server: number, key: string): void;
  link(link: Way, box: DOMRect): void;
  message(flight: Flight, box: DOMRect): void;
  /** A message was moved to this share of its way. */
  move(flight: Flight, share: number): void;
  cut(links: Way[]): void;
}

const serverKeys = ["c", "z", "t", "o", "m", "x", "r"];

/** The pointer still hits a link or a message at this distance in pixels. */
const near = { link: 12, message: 17 };

export class RingTools {
  readonly element = el("div", { className: "ring-tools" });
  /** Servers to be cut off together. */
  readonly marked = new Set<number>();
  private readonly marks = svg("g");
  private readonly hover = svg("path", { class: "near" });
  private readonly stroke = svg("path", { class: "cut" });
  private readonly picture = svg("svg", { "aria-hidden": "true" },
    this.marks, this.hover, this.stroke);
  private readonly links = el("div", { role: "group", "aria-label": "Links" });
  private moment: Moment | null = null;
  private layout: Layout | null = null;
  private start: Point | null = null;
  /** The message that the pointer moves. */
  private moved: { flight: Flight; share: number } | null = null;
  private isDrawn = false;
  private box: HTMLElement | null = null;

  constructor(private readonly acts: RingActs) {
    this.element.append(this.picture, this.links);
  }

  /** `box` holds the servers' buttons. */
  attach(box: HTMLElement): void {
    this.box = box;
    box.addEventListener("click", (event) => this.onClick(event));
    box.addEventListener("keydown", (event) => this.onServerKey(event));
    box.addEventListener("pointerdown", (event) => this.onDown(event));
    box.addEventListener("pointermove", (event) => this.onMove(event));
    box.addEventListener("pointerup", (event) => this.onUp(event));
    box.addEventListener("pointerleave", () => attribute(this.hover, "d", null));
    for (const type of ["pointercancel", "lostpointercapture"] as const) {
      box.addEventListener(type, () => this.endStroke());
    }
  }

  /** Lets the next stroke cut links wherever it begins, even on a touchscreen. */
  draw(): void {
    this.box?.classList.add("drawing");
  }

  /** Marks or unmarks a server; null unmarks all. */
  mark(server: number | null): void {
    if (server === null) this.marked.clear();
    else if (!this.marked.delete(server)) this.marked.add(server);
    const { spots, radius } = this.layout!;
    this.marks.replaceChildren(...[...this.marked].map((each) =>
      svg("circle", { class: "cut", cx: spots[each]!.x, cy: spots[each]!.y, r: radius + 22 })));
  }

  show(moment: Moment, layout: Layout): void {
    const isNew = layout !== this.layout;
    this.moment = moment;
    this.layout = layout;
    if (!isNew) return;
    attribute(this.picture, "width", layout.width);
    attribute(this.picture, "height", layout.height);
    this.mark(null);
    this.links.replaceChildren(...this.pairs().map((link) => this.linkButton(link)));
  }

  // All links. With more than 5 servers the ring shows those of one, but a stroke cuts all.
  private pairs(): Way[] {
    const { spots, kind } = this.layout!;
    if (kind === "grid") return [];
    return spots.flatMap((_, a) => spots.slice(a + 1).map((_, i): Way => [a, a + 1 + i]));
  }

  // For the keyboard; the pointer finds links and messages by their place. Tab reaches the first
  // one, arrows the others.
  private linkButton(link: Way): HTMLElement {
    const { x, y } = this.middle(link);
    const names = link.map((server) => this.moment!.run.servers[server]).join(" – ");
    const button = el("button", { type: "button", className: "link-stop", tabIndex: -1,
      "aria-label": `Link ${names}`, "aria-haspopup": "menu",
      on: { click: (event) => {
        event.stopPropagation();
        this.acts.link(link, button.getBoundingClientRect());
      }, keydown: (event) => this.onKey(event) } });
    if (link[0] === 0 && link[1] === 1) button.tabIndex = 0;
    Object.assign(button.style, { left: `${x - 12}px`, top: `${y - 12}px` });
    return button;
  }

  private onKey(event: KeyboardEvent): void {
    const all = [...this.links.children] as HTMLElement[];
    const at = all.indexOf(event.target as HTMLElement);
    const step = { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1 }[event.key];
    if (step === undefined) return;
    event.preventDefault();
    event.stopPropagation();
    const next = all[(at + step + all.length) % all.length]!;
    for (const each of all) each.tabIndex = each === next ? 0 : -1;
    next.focus();
  }

  private onServerKey(event: KeyboardEvent): void {
    const server = serverOf(event.target);
    const key = event.key.toLowerCase();
    if (server === null || !serverKeys.includes(key) || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    event.stopPropagation();
    this.acts.key(server, key);
  }

  private middle([a, b]: Way): Point {
    const [from, to] = [this.layout!.spots[a]!, this.layout!.spots[b]!];
    return { x: (from.x + to.x) / 2, y: (from.y + to.y) / 2 };
  }

  private pointOf(event: MouseEvent): Point {
    const box = this.element.getBoundingClientRect();
    return { x: event.clientX - box.left, y: event.clientY - box.top };
  }

  private linkAt(point: Point): Way | undefined {
    const far = this.pairs().filter((link) => this.isSeen(link))
      .map((link) => ({ link, far: this.distance(point, link) }));
    return far.filter((each) => each.far <= near.link).sort((a, b) => a.far - b.far)[0]?.link;
  }

  private isSeen(link: Way): boolean {
    const { selected, servers } = this.moment!;
    return servers.length <= 5 || link.includes(selected ?? foremost(servers) ?? -1);
  }

  private distance({ x, y }: Point, [a, b]: Way): number {
    const [start, end] = [onWay(this.layout!, a, b, 0), onWay(this.layout!, a, b, 1)];
    if (!start || !end) return Infinity;
    const [dx, dy] = [end.x - start.x, end.y - start.y];
    const along = ((x - start.x) * dx + (y - start.y) * dy) / (dx * dx + dy * dy || 1);
    const share = Math.max(0, Math.min(1, along));
    return Math.hypot(x - start.x - share * dx, y - start.y - share * dy);
  }

  private messageAt({ x, y }: Point): Flight | undefined {
    if (this.layout!.kind === "grid") return undefined;
    const found = messagesOf(this.moment!).map((flight) => {
      const spot = this.spotOf(flight);
      return { flight, far: spot ? Math.hypot(spot.x - x, spot.y - y) : Infinity };
    });
    return found.filter(({ far }) => far <= near.message).sort((a, b) => a.far - b.far)[0]?.flight;
  }

  /** Around the message; null if the ring does not show it. */
  boxOf(flight: Flight): DOMRect | null {
    const spot = this.layout?.kind === "ring" ? this.spotOf(flight) : null;
    const { left, top } = this.element.getBoundingClientRect();
    return spot && new DOMRect(left + spot.x - 12, top + spot.y - 12, 24, 24);
  }

  private spotOf(flight: Flight): Point | null {
    return this.pointOn(flight, shownShare(flight, this.moment!));
  }

  private pointOn({ from, to }: Flight, share: number): Point | null {
    return onWay(this.layout!, from, to, share, 9);
  }

  private onClick(event: MouseEvent): void {
    if (!this.layout || this.isDrawn) return;
    const server = serverOf(event.target);
    if (server !== null) {
      return this.acts.server(server, (event.target as HTMLElement).getBoundingClientRect());
    }
    const point = this.pointOf(event);
    const box = new DOMRect(event.clientX - 12, event.clientY - 12, 24, 24);
    const message = this.messageAt(point);
    if (message) return this.acts.message(message, box);
    const link = this.linkAt(point);
    if (link) this.acts.link(link, box);
  }

  private onDown(event: PointerEvent): void {
    this.isDrawn = false;
    const isFree = serverOf(event.target) === null || this.box!.matches(".drawing");
    if (event.button !== 0 || !isFree || !this.layout) return;
    this.start = this.pointOf(event);
    const flight = this.messageAt(this.start);
    this.moved = flight ? { flight, share: 0 } : null;
  }

  private onMove(event: PointerEvent): void {
    const at = this.pointOf(event);
    if (!this.start) return this.showNear(event, at);
    if (!this.isDrawn && Math.hypot(at.x - this.start.x, at.y - this.start.y) < 8) return;
    if (!this.isDrawn) (event.currentTarget as HTMLElement).setPointerCapture(event.pointerId);
    this.isDrawn = true;
    if (this.moved) return this.moveTo(at);
    attribute(this.stroke, "d", `M${this.start.x} ${this.start.y}L${at.x} ${at.y}`);
    attribute(this.hover, "d", this.crossed(at)
      .filter((link) => this.isSeen(link)).map((link) => this.lineOf(link)).join("") || null);
  }

  // Moves the message to the nearest point of its way.
  private moveTo({ x, y }: Point): void {
    const { flight } = this.moved!;
    const [start, end] = [this.pointOn(flight, 0), this.pointOn(flight, 1)];
    if (!start || !end) return;
    const [dx, dy] = [end.x - start.x, end.y - start.y];
    const along = ((x - start.x) * dx + (y - start.y) * dy) / (dx * dx + dy * dy || 1);
    this.moved!.share = Math.max(0, Math.min(1, along));
    const spot = this.pointOn(flight, this.moved!.share)!;
    attribute(this.hover, "d", `M${start.x} ${start.y}L${end.x} ${end.y}` +
      `M${spot.x - 14} ${spot.y}a14 14 0 1 0 28 0a14 14 0 1 0 -28 0`);
  }

  private onUp(event: PointerEvent): void {
    const { moved } = this;
    const links = this.start && this.isDrawn && !moved ? this.crossed(this.pointOf(event)) : [];
    this.endStroke();
    if (moved && this.isDrawn) return this.acts.move(moved.flight, moved.share);
    if (links.length > 0) this.acts.cut(links);
  }

  private endStroke(): void {
    this.start = this.moved = null;
    this.box!.classList.remove("drawing");
    attribute(this.stroke, "d", null);
    attribute(this.hover, "d", null);
  }

  // Highlights the target of a click.
  private showNear(event: PointerEvent, at: Point): void {
    if (!this.layout || !this.moment || event.pointerType === "touch") return;
    const isFree = serverOf(event.target) === null;
    const message = isFree ? this.messageAt(at) : undefined;
    const link = isFree && !message ? this.linkAt(at) : undefined;
    attribute(this.hover, "d", link ? this.lineOf(link) : null);
    (event.currentTarget as HTMLElement).style.cursor = message || link ? "pointer" : "";
  }

  private lineOf([a, b]: Way): string {
    const [start, end] = [onWay(this.layout!, a, b, 0)!, onWay(this.layout!, a, b, 1)!];
    return `M${start.x} ${start.y}L${end.x} ${end.y}`;
  }

  private crossed(end: Point): Way[] {
    const { spots } = this.layout!;
    return this.pairs().filter(([a, b]) => cross(this.start!, end, spots[a]!, spots[b]!));
  }
}

/** The server whose button this is, from 0; null: something else. */
function serverOf(target: EventTarget | null): number | null {
  if (!(target instanceof HTMLElement) || !target.matches(".hit")) return null;
  return [...target.parentElement!.querySelectorAll(".hit")].indexOf(target);
}

/** Whether the lines from `a` to `b` and from `c` to `d` have a point in common. */
function cross(a: Point, b: Point, c: Point, d: Point): boolean {
  const side = (p: Point, q: Point, r: Point): number =>
    Math.sign((q.x - p.x) * (r.y - p.y) - (q.y - p.y) * (r.x - p.x));
  return side(a, b, c) !== side(a, b, d) && side(c, d, a) !== side(c, d, b);
}
