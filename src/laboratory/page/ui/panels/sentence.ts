// The sentence of the present place, its explanations, and the button that asks why.
import type { Player } from "../controls/player";
import type { Moment, Part } from "../data/moment";
import { attribute, el } from "../drawing/dom";
import { prose } from "../drawing/prose";
import { serverIcon, type ServerShape } from "../drawing/shapes";
import { questionsAt } from "./why";

/** A sentence, or the fact's own words where its step has none. */
export function toldAt({ run, place, last, sentence }: Moment): string {
  if (sentence) return sentence.text;
  const told = Math.min(place, last);  // the step at `place` may be untold
  const { reason } = run.facts[told]!;
  return `${run.deeds[told]}${reason ? `: ${reason}` : ""}.`;
}

export interface Sentence extends Part {
  /** Whether the explanations are in sight. */
  readonly isOpen: boolean;
  close(): void;
}

/**
 * `ask` opens the questions. `canAskAll`: any question, not only those of the recording. `more`:
 * another button.
 */
export function sentence(
  player: Player, ask: () => void, canAskAll: boolean, more: HTMLElement,
): Sentence {
  const { run } = player;
  const icons = new Map<string, ServerShape & { svg: SVGSVGElement }>();
  const who = el("span", { className: "who" });
  const words = el("p", {});
  const meaning = el("div", { className: "meaning", id: "meaning", hidden: true });
  const printed = el("div", { className: "printed mono", hidden: true });
  const spoken = el("div", { className: "vh", "aria-live": "polite" });
  const explain = el("button", {
    className: "btn quiet", "aria-expanded": false, "aria-controls": "meaning",
    on: { click: toggle },
  }, "In other words");
  const why = el("button", { className: "btn", on: { click: ask } },
    "Ask why ", el("kbd", {}, "W"));
  const element = el("section", { className: "say", "aria-label": "Sentence" },
    who, el("div", { className: "words", tabIndex: 0 }, words, run.foreign && printed), spoken,
    el("div", { className: "act" }, explain, why, more), meaning);

  let isOpen = false;
  let shown = "";
  let explanations: string[] = [];
  let said = { text: "", at: 0 };

  function open(wanted: boolean): void {
    isOpen = wanted;
    attribute(explain, "aria-expanded", String(isOpen));
    meaning.hidden = !isOpen || explanations.length === 0;
  }

  function toggle(): void {
    open(!isOpen);
    if (isOpen) meaning.scrollIntoView({ block: "nearest" });
    else explain.focus({ preventScroll: true });
  }

  function showServer(moment: Moment): void {
    const name = run.facts[moment.first]!.server ?? "";
    const server = moment.servers[run.servers.indexOf(name)];
    who.hidden = !server;
    if (!server) return;
    let icon = icons.get(name);
    if (!icon) icons.set(name, (icon = serverIcon(name, 32)));
    icon.show(server);
    if (who.firstChild !== icon.svg) who.replaceChildren(icon.svg);
  }

  return {
    element,
    get isOpen() { return !meaning.hidden; },
    close: toggle,
    show(moment) {
      const text = toldAt(moment);
      showServer(moment);
      why.hidden = !canAskAll && questionsAt(moment).length === 0;
      const lines = moment.sentence?.printed ?? [];
      printed.hidden = lines.length === 0;
      printed.replaceChildren(...lines.map((line) => el("p", {}, line)));
      if (text !== shown) {
        shown = text;
        words.replaceChildren(...prose(text, true));
        explanations = moment.sentence?.explanations ?? [];
        meaning.replaceChildren(...explanations.map((each) =>
          el("p", {}, ...prose(each.replace(/^\((.*)\)$/s, "$1")))));
        explain.hidden = explanations.length === 0;
        open(isOpen);
      }
      const now = performance.now();
      if (text === said.text || (player.playing && now - said.at < 1000)) return;
      said = { text, at: now };
      spoken.textContent = text;
    },
  };
}
