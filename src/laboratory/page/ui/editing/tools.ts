// The tools of a lab, which change its run. A replay has none.
import type { Key } from "../controls/keys";
import type { Player } from "../controls/player";
import { allows } from "../data/allowed";
import { leaderOf } from "../data/cluster";
import type { Moment, When } from "../data/moment";
import { attribute, el } from "../drawing/dom";
import type { Flight } from "../drawing/flights";
import { wordOf } from "../drawing/shapes";
import {
  type Choice, cutting, healing, isAllowed, linkChoices, messageChoices, messagesOf, moving,
  request, serverChoices, titleOf, type Way, waysOf,
} from "../servers/actions";
import { RingTools } from "../servers/ring-tools";
import { Editor } from "./editor";
import { futures } from "./futures";
import { type Item, Popup } from "./popup";
import type { Move, Session } from "./session";

const notAllowed = "The task of this lesson does not allow that.";

/** The kinds of action that a key can do. */
const kindsOf: Record<string, string[]> = {
  c: ["crash", "restart"], z: ["pause", "resume"], t: ["time out"], o: ["transfer"],
  m: ["partition", "cut"], x: ["partition", "cut"], h: ["mend"], r: ["propose"], n: ["in flight"],
};

export class Tools {
  /** The columns of the page. They stay while runs change, so that the person can keep writing. */
  readonly main = el("main");
  readonly popup = new Popup(() => this.goOn());
  readonly editor: Editor;
  readonly ring: RingTools;
  readonly futures = futures({
    undo: () => this.session.undo(this.now),
    redo: () => this.session.redo(this.now),
    goTo: (version, time) => void this.session.goTo(version, time || this.now.time),
  });
  /** The buttons above the ring. */
  readonly buttons: HTMLElement[];
  /** The button beside the text in the dock. */
  readonly edit: HTMLElement;
  /** The player of the present run. */
  player: Player | null = null;
  /** Whether the run plays again when the menu closes. */
  private isHeld = false;

  constructor(private readonly session: Session, private readonly say: (words: string) => void) {
    this.editor = new Editor({
      type: (text) => session.type(text),
      rest: () => void session.playText(this.now),
      toggled: () => {
        attribute(this.main, "data-text", this.editor.isOpen ? "open" : null);
        this.player?.touch();
      },
    });
    this.ring = new RingTools({
      server: (server, box) => this.openServer(server, box),
      key: (server, key) => {
        this.player!.select(server);
        this.onKey(key);
      },
      link: (link, box) => this.open(this.nameOf(link), linkChoices(this.settle(), link), box),
      message: (flight, box) => this.openMessage(flight, box),
      move: (flight, share) => this.act(() => moving(flight, share)),
      cut: (links) => this.cut(links),
    });
    const button = (name: string, key: string, title: string, click: () => void): HTMLElement =>
      el("button", { type: "button", className: "btn sm", title: `${title} (${key.toUpperCase()})`,
        on: { click } }, `${name} `, el("kbd", { "aria-hidden": true }, key.toUpperCase()));
    this.buttons = [
      button("Cut", "x", "Draw a line across links to cut them", () => this.cutMarked()),
      button("Heal", "h", "Heal all links", () => this.onKey("h")),
      button("Request", "r", "Send a client's command to the leader", () => this.request(null))];
    this.edit = button("Edit", "e", "Change the scenario. The page plays it again at once",
      () => this.onKey("e"));
    document.addEventListener("keydown", (event) => this.onUndo(event));
  }

  show(moment: Moment): void {
    const { run, place } = moment;
    this.session.follow(place);
    let line = 0;
    for (const [at, its] of run.steps) if (at <= place) line = its;
    this.editor.mark(line);
  }

  /** Call this after each change of the scenario. */
  changed(): void {
    const { version, versions, text, checked } = this.session;
    this.editor.show({ scenario: versions[0]!, text, checked, mine: version.mine });
    for (const [i, key] of [..."xhr"].entries()) this.buttons[i]!.hidden = !this.offers(key);
    // A change is named once the picture shows it.
    if (!this.session.isStale) this.futures.show(version, versions);
  }

  openMessage(flight: Flight, box: DOMRect): void {
    const { message } = flight;
    const title = `${wordOf(message)} from ${message.from} to ${message.to}`;
    const moment = this.settle();
    this.open(title, messageChoices(moment, flight), box, messagesOf(moment).length < 2 ? []
      : [{ name: "Next message", key: "n", act: () => this.openNext(flight) }]);
  }

  // Opens the messages by arrival. After the last one comes the first.
  private openNext(before: Flight | null): void {
    const all = messagesOf(this.settle());
    const next = all[(all.findIndex((each) => each === before) + 1) % all.length];
    if (!next) return this.say("No message is on its way.");
    this.openMessage(next, this.ring.boxOf(next) ?? this.ring.element.getBoundingClientRect());
  }

  keys(): Key[] {
    const one = (key: string, does: string): Key =>
      ({ keys: [key], shown: [key.toUpperCase()], does, act: () => this.onKey(key) });
    return [
      one("c", "crash or restart the selected server"),
      one("z", "pause or resume it"),
      one("t", "let its election timeout elapse now"),
      one("o", "transfer leadership to it"),
      one("m", "mark it, to cut several off together"),
      one("x", "cut off the marked servers, or the selected one"),
      one("h", "heal the network"),
      one("r", "send a client's command to the selected server if it runs, or to the leader"),
      one("n", "deliver, hold, drop or duplicate the message that arrives next"),
      one("e", "edit the scenario as text"),
      { keys: [], shown: ["Ctrl Z"], does: "undo; with Shift, redo", act: () => undefined },
    ].filter(({ keys }) => keys.every((key) => this.offers(key)));
  }

  private offers(key: string): boolean {
    return kindsOf[key]?.some((kind) => allows(this.session.run?.task, kind)) ?? true;
  }

  private get now(): When {
    return this.player?.now ?? { place: 0, time: 0 };
  }

  private settle(): Moment {
    return this.player!.settle();
  }

  private nameOf([a, b]: Way): string {
    const { servers } = this.player!.run;
    return `Link ${servers[a]} – ${servers[b]}`;
  }

  private openServer(server: number, box: DOMRect): void {
    this.player!.select(server);
    const moment = this.settle();
    this.open(titleOf(moment, server), serverChoices(moment, server, this.session.text), box);
  }

  private open(title: string, choices: Choice[], box: DOMRect, more: Item[] = []): void {
    const allowed = choices.filter((choice) => isAllowed(this.player!.run, choice));
    if (allowed.length === 0) return this.say(notAllowed);
    const ring = this.ring.element.getBoundingClientRect();
    const items: Item[] = allowed.map((choice) =>
      ({ ...choice, act: () => this.act(() => choice) }));
    items.push(...more);
    const isHeld = this.player!.playing;
    this.player!.pause();  // also if it follows the end of the run
    this.popup.open(title, items, box, (ring.left + ring.right) / 2);
    this.isHeld = isHeld;
  }

  private goOn(): void {
    if (this.isHeld) this.player!.toggle();
    this.isHeld = false;
  }

  // `choose` gives the action for a moment, or the reason why there is none.
  private act(choose: (moment: Moment) => Choice | string): void {
    const decide = (): Move => {
      const action = choose(this.settle());
      if (typeof action === "string") return action;
      return isAllowed(this.player!.run, action) ? { action, now: this.now } : notAllowed;
    };
    const [{ run }, move] = [this.player!, decide()];
    // After a quick second click, the first one has changed the run.
    void this.session.act(() => (this.player!.run === run ? move : decide()));
  }

  private cut(links: Way[]): void {
    this.act((moment) => cutting(moment, links) ?? "These links are already cut.");
  }

  // Without marks, the person draws a line.
  private cutMarked(): void {
    const { ring } = this;
    if (ring.marked.size === 0) {
      ring.draw();
      return this.say("Draw a line across the links to cut them, or choose Cut off on a server.");
    }
    this.cut(waysOf(this.settle()).filter(([a, b]) => ring.marked.has(a) && !ring.marked.has(b)));
    ring.mark(null);
  }

  // Sends a command to this server if it runs, or else to the leader.
  private request(server: number | null): void {
    this.act((moment) => request(moment, this.session.text, server) ??
      request(moment, this.session.text, null) ??
      (leaderOf(moment.servers) === null ? "There is no leader now. A client must wait for one."
        : "The leader is paused. Resume it, or wait for another one."));
  }

  private onKey(key: string): void {
    const { ring } = this;
    const { selected } = this.player!;
    if (key === "e") return this.editor.open(!this.editor.isOpen);
    if (key === "n") return this.openNext(null);
    if (key === "h") return this.act((now) => healing(now, waysOf(now)) ?? "No link is cut.");
    if (key === "r") return this.request(selected);
    if (key === "x" && (ring.marked.size > 0 || selected === null)) return this.cutMarked();
    if (selected === null) return this.say("First select a server: click it, or press its number.");
    if (key === "m") return ring.mark(selected);
    this.act((moment) => serverChoices(moment, selected, this.session.text)
      .find((each) => each.key === key) ?? "That is not possible now.");
  }

  private onUndo(event: KeyboardEvent): void {
    const key = event.key.toLowerCase();
    const isText = event.target instanceof HTMLElement && event.target.matches("textarea, input");
    if (isText || !(event.ctrlKey || event.metaKey) || (key !== "z" && key !== "y")) return;
    event.preventDefault();
    if (key === "z" && !event.shiftKey) this.session.undo(this.now);
    else this.session.redo(this.now);
  }
}
