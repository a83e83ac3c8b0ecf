// The questions that make sense at a place, with their answers. They replace the queues.
import type { Moment, Part } from "../data/moment";
import type { Premise, Question } from "../data/run";
import { countWhile } from "../data/telling";
import { el } from "../drawing/dom";
import { prose } from "../drawing/prose";
import {
  aboutEntry, type Ask, asking, committedAt, nothing, type OpenQuestion, openQuestionsAt,
} from "./ask";
import { aboutLoss, type Loss, lossesAt, toldLoss } from "./losses";

const mostLosses = 3;  // that have a question at one moment

/** The most likely one first. None assumes what the page does not show at this moment. */
export function questionsAt(moment: Moment): Question[] {
  const { run: { answers, facts, texts }, place } = moment;
  let known = countWhile(answers.length, (i) => answers[i]![0] <= place);
  // A server changes with the first fact of a step; the answers follow after its last effect.
  const { time, server } = facts[place]!;
  let last = place;
  while (facts[last + 1]?.time === time && facts[last + 1]!.server === server) ++last;
  const next = answers[known];
  if (next && next[0] <= last && answers[known - 1]?.[0] !== place) ++known;
  const textOf = (at: number): string[] => [texts[at] ?? []].flat();
  const recorded = (at: number): Question[] =>
    (answers[at]?.[1] ?? []).map(([question, answer, premise]) =>
      ({ question: textOf(question).join(" "), answer: textOf(answer), premise }));
  const fits = ({ premise }: Question): boolean => isTrue(premise ?? {}, moment);
  // Facts of other servers may stand between a change and the answers that know of it.
  const follows = known < answers.length && facts[answers[known]![0]]?.time === time;
  const isStale = known === 0 || !recorded(known - 1).every(fits);
  return recorded(follows && isStale ? known : known - 1).filter(fits);
}

function isTrue({ noLeader, server, leads, uncommitted }: Premise, { servers }: Moment): boolean {
  if (noLeader) return !servers.some(({ role, running }) => role === "leader" && running === "up");
  const named = servers[server ?? -1];
  if (named) return (named.role === "leader" && named.running !== "down") === leads;
  return uncommitted === undefined
    || servers.every(({ running, commitIndex }) => running === "down" || commitIndex < uncommitted);
}

/** What the servers' states alone say about an entry, for a page that has no core to ask. */
function plainlyAbout(moment: Moment, index: number, term: number): Question {
  const { run, servers } = moment;
  const termOn = (at: number): number | undefined => servers[at]!.log?.[index]?.term;
  const places = [...servers.keys()];
  const names = (some: number[]): string => some.map((at) => run.servers[at]).join(", ")
    .replace(/, (?=[^,]*$)/, " and ");
  const holders = places.filter((at) => termOn(at) === term);
  const knowing = places.filter((at) => servers[at]!.commitIndex >= index);
  const other = knowing.map(termOn).find((its) => its !== undefined && its !== term);
  const state = knowing.some((at) => termOn(at) === term) ? "It is committed."
    : other !== undefined ? `It is not committed: an entry of term ${other} is, in its place.`
    : index > committedAt(moment) ? "It is not committed."
    : "No server that has it in its log knows it as committed.";
  return { question: `Is entry ${index} of term ${term} committed?`,
    answer: [state, `It is in the log of ${names(holders)}.`] };
}

export interface Why extends Part {
  open(isOpen: boolean): void;
  readonly isOpen: boolean;
  /** Opens the panel with the question about an entry in the log of `server`, from 0. */
  askAboutEntry(moment: Moment, server: number, index: number): void;
}

/**
 * Calls `changed` after the panel was opened or closed. With `ask`, the reader can ask more
 * than the recording answers.
 */
export function why(changed: () => void, ask?: Ask): Why {
  const own = ask && asking(ask, () => {
    shown = "";
    changed();
  });
  own?.form.addEventListener("submit", () => { clicked = undefined; });
  const body = el("div",
    { className: "in", tabIndex: 0, role: "group", "aria-label": "Question and answer" });
  const close = el("button",
    { className: "btn quiet ic", "aria-label": "Close (Esc)", on: { click: () => open(false) } },
    "✕");
  const element = el("section", { className: "panel why", "aria-label": "Why", hidden: true },
    el("div", { className: "ph" }, el("h2", {}, "Why"), el("span", { className: "sp" }), close),
    body, own?.form);

  let isOpen = false;
  let questions: Question[] = [];
  let others: OpenQuestion[] = [];
  let chosen = "";
  let clicked: { index: number; term: number } | undefined;
  let aboutClicked: Question | undefined;  // in a page without a core
  let shown = "";
  let origin: Element | null = null;

  function open(wanted: boolean): void {
    if (isOpen === wanted) return;
    isOpen = wanted;
    element.hidden = !isOpen;
    if (isOpen) origin = document.activeElement;
    else if (origin instanceof HTMLElement) origin.focus();
    chosen = "";
    clicked = undefined;
    changed();
    if (isOpen) body.focus();
  }

  function choose(question: string): void {
    chosen = question;
    clicked = aboutClicked = undefined;
    if (own) own.asked = nothing;
    draw();
    body.focus();
  }

  function chooseOpen(question: OpenQuestion): void {
    clicked = undefined;
    own!.asked = question;
    changed();
    body.focus();
  }

  function askAboutEntry(moment: Moment, server: number, index: number): void {
    const term = moment.servers[server]?.log?.[index]?.term;
    if (term === undefined) return;
    open(true);
    clicked = { index, term };
    changed();
    body.focus();
  }

  // The recorded question about an index is about the entry of the newest leader.
  function questionAbout(moment: Moment, index: number, term: number): Question | undefined {
    if (!moment.servers.some(({ log }) => log?.[index]?.term === term)) return undefined;
    const [leader] = moment.servers
      .filter(({ role, running }) => role === "leader" && running === "up")
      .sort((a, b) => b.currentTerm - a.currentTerm);
    const recorded = questions.find(({ premise }) => premise?.uncommitted === index);
    return recorded && leader?.log?.[index]?.term === term
      ? recorded : plainlyAbout(moment, index, term);
  }

  // The question about the clicked entry follows its fate.
  function followClicked(moment: Moment, losses: Loss[]): void {
    aboutClicked = undefined;
    if (!clicked) return;
    const { index, term } = clicked;
    const loss = losses.find((each) => each.index === index && each.term === term);
    if (!own) aboutClicked = loss ? toldLoss(loss, moment) : questionAbout(moment, index, term);
    else own.asked = loss ? aboutLoss(loss, moment) : aboutEntry(`entry ${index} of term ${term}`);
  }

  function gather(moment: Moment): void {
    const isClicked = ({ index }: Loss): number => Number(index === clicked?.index);
    const losses = lossesAt(moment).sort((a, b) => isClicked(b) - isClicked(a));
    const offered = losses.slice(0, mostLosses);
    questions = questionsAt(moment);
    if (own) {
      others = [...offered.map((loss) => aboutLoss(loss, moment)),
        ...openQuestionsAt(moment, questions)];
    } else questions.push(...offered.map((loss) => toldLoss(loss, moment)));
    followClicked(moment, losses);
  }

  function draw(): void {
    const asked = own?.asked.condition;
    const now = asked ? undefined
      : aboutClicked ?? questions.find(({ question }) => question === chosen) ?? questions[0];
    const key = JSON.stringify([asked, now, questions.map(({ question }) => question),
      others]);
    if (key === shown) return;
    shown = key;
    const button = (question: string, act: () => void): HTMLElement =>
      el("button", { type: "button", className: "ask", on: { click: act } }, question);
    const more = [
      ...questions.filter(({ question }) => question !== now?.question).map(({ question }) =>
        button(question, () => choose(question))),
      ...others.filter(({ condition }) => condition !== asked)
        .map((each) => button(each.question, () => chooseOpen(each))),
    ];
    body.replaceChildren(
      ...(now ? answerTo(now) : asked ? [own!.answer]
        : [el("p", {}, "There is nothing to ask here yet. Step a few facts forward.")]),
      ...(more.length > 0 ? [el("div", { className: "more" }, ...more)] : []));
  }

  return {
    element,
    open,
    askAboutEntry,
    get isOpen() { return isOpen; },
    show(moment) {
      if (!isOpen) return;
      gather(moment);
      own?.show(moment);
      draw();
    },
  };
}

function answerTo({ question, answer }: Question): HTMLElement[] {
  const [first = "", ...rest] = answer;
  return [
    el("h3", { className: "q1" }, question),
    el("p", {}, ...prose(first)),
    ...rest.map((each) => el("p", { className: "small" }, ...prose(each))),
  ];
}
