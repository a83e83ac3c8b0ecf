// The tools of a lab, which change its run. A replay has none.
import type { Key } from "../controls/keys";
import type { Player } from "../controls/player";
import { leaderOf } from "../data/cluster";
import type { Moment } from "../data/moment";
import { attribute, el } from "../drawing/dom";
import type { Flight } from "../drawing/flights";
import { wordOf } from "../drawing/shapes";
import { allows } from "../lessons/task";
import {
  type Choice, cutting, healing, linkChoices, messageChoices, messagesOf, moving, nowOf, request,
  serverChoices, titleOf, type Way,
} from "../servers/actions";
import { RingTools } from "../servers/ring-tools";
import { Editor } from "./editor";
import { futures } from "./futures";
import { type Item, Popup } from "./popup";
import type { Session } from "./session";

const notAllowed = "The task of this lesson does not allow that.";

export class Tools {
  /** The columns of the page. They stay while runs change, so that the person can keep writing. */
  readonly main = el("main");
  readonly popup = new Popup(() => this.goOn());
  readonly editor: Editor;
  readonly ring: RingTools;
  readonly futures = futures({
    undo: () => this.session.undo(this.now),
    redo: () => this.session.redo(this.now),
    goTo: (version, time) => void this.session.goTo(version, time || this.now),
  });
  /** The buttons above the ring. */
  readonly buttons: HTMLElement[];
  /** The button beside the text in the dock. */
  readonly edit: HTMLElement;
  /** The player of the present run. */
  player: Player | null = null;
  private moment: Moment | null = null;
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
      link: (link, box) => this.open(this.nameOf(link), linkChoices(this.moment!, link), box),
      message: (flight, box) => this.openMessage(flight, box),
      move: (flight, share) => this.act(moving(this.moment!, flight, share),
        "This message cannot be changed."),
      cut: (links) => this.act(cutting(this.moment!, links), "These links are already cut."),
    });
    const button = (name: string, key: string, title: string, click: () => void): HTMLElement =>
      el("button", { type: "button", className: "btn sm", title: `${title} (${key.toUpperCase()})`,
        on: { click } }, `${name} `, el("kbd", { "aria-hidden": true }, key.toUpperCase()));
    this.buttons = [
      button("Cut", "x", "Cut off the selected server, or draw a line across links",
        () => this.onKey("x")),
      button("Request", "r", "Send a client's command to the leader", () => this.request(null))];
    this.edit = button("Edit", "e", "Change the scenario. The page plays it again at once",
      () => this.onKey("e"));
    document.addEventListener("keydown", (event) => this.onUndo(event));
  }

  show(moment: Moment): void {
    this.moment = moment;
    const { run, place } = moment;
    // The previous page may draw once more.
    if (run === this.player?.run) this.session.follow(place);
    let line = 0;
    for (const [at, its] of run.steps) if (at <= place) line = its;
    this.editor.mark(line);
  }

  /** Call this after each change of the scenario. */
  changed(): void {
    const { version, versions, text, checked } = this.session;
    this.editor.show({ scenario: versions[0]!, text, checked, mine: version.mine });
    const lacks = (line: string): boolean => !allows(this.session.run?.task, { lines: [line] });
    this.buttons[0]!.hidden = lacks("partition:") && lacks("cut: <->");
    this.buttons[1]!.hidden = lacks("propose:");
    // A change is named once the picture shows it.
    if (!this.session.isStale) this.futures.show(version, versions, false);
  }

  openMessage(flight: Flight, box: DOMRect): void {
    const { message } = flight;
    const title = `${wordOf(message)} from ${message.from} to ${message.to}`;
    const isAlone = messagesOf(this.moment!).length < 2;
    this.open(title, messageChoices(this.moment!, flight), box, isAlone ? []
      : [{ name: "Next message", key: "n", act: () => this.openNext(flight) }]);
  }

  // Opens the messages by arrival. After the last one comes the first.
  private openNext(before: Flight | null): void {
    const all = messagesOf(this.moment!);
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
    ];
  }

  private get now(): number {
    return this.moment ? nowOf(this.moment) : 0;
  }

  private nameOf([a, b]: Way): string {
    const { servers } = this.moment!.run;
    return `Link ${servers[a]} – ${servers[b]}`;
  }

  private openServer(server: number, box: DOMRect): void {
    this.player!.select(server);
    const choices = serverChoices(this.moment!, server, this.session.text);
    this.open(titleOf(this.moment!, server), choices, box);
  }

  private open(title: string, choices: Choice[], box: DOMRect, more: Item[] = []): void {
    if (choices.length === 0) return this.say("This message cannot be changed.");
    const allowed = choices.filter((choice) => allows(this.session.run!.task, choice));
    if (allowed.length === 0) return this.say(notAllowed);
    const ring = this.ring.element.getBoundingClientRect();
    const items: Item[] = allowed.map((choice) =>
      ({ name: choice.name, ...(choice.key && { key: choice.key }), act: () => this.act(choice) }));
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

  private act(choice: Choice | null, otherwise = ""): void {
    if (!choice) this.say(otherwise);
    else if (!allows(this.session.run!.task, choice)) this.say(notAllowed);
    else void this.session.act(choice, this.now);
  }

  // Sends a command to this server if it runs, or else to the leader.
  private request(server: number | null): void {
    const { moment, session: { text } } = this;
    if (!moment) return;
    this.act(request(moment, text, server) ?? request(moment, text, null),
      leaderOf(moment.servers) === null ? "There is no leader now. A client must wait for one."
        : "The leader is paused. Resume it, or wait for another one.");
  }

  private onKey(key: string): void {
    const { ring, moment } = this;
    const { selected } = this.player!;
    if (!moment) return;
    if (key === "e") return this.editor.open(!this.editor.isOpen);
    if (key === "n") return this.openNext(null);
    if (key === "h") return this.act(healing(moment, this.ways()), "No link is cut.");
    if (key === "r") return this.request(selected);
    if (key === "x" && ring.marked.size > 0) {
      const links = this.ways().filter(([a, b]) => ring.marked.has(a) && !ring.marked.has(b));
      ring.mark(null);
      return this.act(cutting(moment, links), "These links are already cut.");
    }
    if (selected === null) {
      if (key === "x") ring.draw();
      return this.say(key === "x" ? "Draw a line across the links to cut them."
        : "First select a server: click it, or press its number.");
    }
    if (key === "m") return ring.mark(selected);
    const choices = serverChoices(moment, selected, this.session.text);
    this.act(choices.find((each) => each.key === key) ?? null, "That is not possible now.");
  }

  private ways(): Way[] {
    const { servers } = this.moment!.run;
    return servers.flatMap((_, a) => servers.map((_, b): Way => [a, b]))
      .filter(([a, b]) => a !== b);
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
