// Questions that the core answers: some that fit the present moment, and any that the reader
// writes. The answer changes with the moment.
import { clock } from "../controls/time-bar";
import type { Answer } from "../data/core";
import type { Moment } from "../data/moment";
import type { Question, ServerState } from "../data/run";
import { el } from "../drawing/dom";
import { prose } from "../drawing/prose";

export type Ask = (place: number, condition: string) => Promise<Answer>;

export interface OpenQuestion {
  question: string;
  /** What the core is asked: the reader's own words, or a condition. */
  condition: string;
  /** The question for a moment at which the condition holds, and for one at which it does not. */
  headings?: { holds: string; fails: string };
}

export interface Asking {
  readonly answer: HTMLElement;
  readonly form: HTMLElement;
  /** The present question, or `nothing`. */
  asked: OpenQuestion;
  show(moment: Moment): void;
}

export const nothing: OpenQuestion = { question: "", condition: "" };

/** Calls `changed` when the reader asks and when the answer arrives. */
export function asking(ask: Ask, changed: () => void): Asking {
  const list = el("datalist", { id: "conditions" });
  const field = el("input", { type: "text", className: "find", autocomplete: "off", maxLength: 300,
    placeholder: "Why is A not leader?", "aria-label": "Does this hold, and why?" });
  field.setAttribute("list", list.id);
  const answer = el("div", { className: "own", role: "status" });
  const form = el("form", { className: "asking", on: { submit(event) {
    event.preventDefault();
    const condition = field.value.trim();
    it.asked = { question: condition, condition };
    changed();
  } } }, field, list, el("button", { className: "btn" }, "Ask"));
  let latest = "";
  let isAsking = false;

  function draw({ question, headings }: OpenQuestion, reply: Answer): void {
    if ("wrong" in reply) {
      answer.replaceChildren(el("p", {}, `${reply.wrong.slice(0, 600)}.`));
      return;
    }
    const { time, holds, understood, verdict, answer: sentences } = reply;
    answer.replaceChildren(
      el("h3", { className: "q1" }, headings?.[holds ? "holds" : "fails"] ?? question),
      ...(understood ? [el("p", { className: "small" }, understood)] : []),
      ...(verdict ? [el("p", {}, `At ${clock(time)}, ${verdict}.`)] : []),
      ...sentences.map((each) => el("p", { className: "small" }, ...prose(each))));
  }

  const it: Asking = {
    answer, form,
    asked: nothing,
    show(moment) {
      offer(list, moment);
      const { asked } = it;
      const { condition } = asked;
      const { run, place } = moment;
      const key = `${place} ${condition}`;
      const isPassing = run.goesOn && place === run.facts.length - 1;
      if (isAsking || isPassing || key === latest) return;
      latest = key;
      if (!condition) return;
      isAsking = true;
      ask(place, condition).then((reply) => draw(asked, reply), (error: unknown) => {
        console.error(error);
        answer.replaceChildren(el("p", {}, "The simulator could not answer this."));
      }).finally(() => {
        isAsking = false;
        changed();  // the moment may have changed
      });
    },
  };
  return it;
}

/** The highest index that any server has known as committed, even if all have forgotten it. */
export function committedAt({ run, place, servers }: Moment): number {
  const latest = run.marks.filter(([at, mark]) => mark === "commit" && at <= place).at(-1);
  return Math.max(latest ? Number(run.facts[latest[0]]!["after"]) : 0,
    ...servers.map(({ commitIndex }) => commitIndex ?? 0));
}

/** Questions that are not among the `known` ones, the most likely first. */
export function openQuestionsAt(moment: Moment, known: Question[]): OpenQuestion[] {
  const { servers, run, selected } = moment;
  const up = servers.filter(({ running }) => running === "up");
  const committed = committedAt(moment);
  const waiting = up.flatMap(({ log }) => Object.keys(log ?? {}).map(Number))
    .filter((index) => index > committed);
  const open = [...new Set(waiting)].sort((a, b) => a - b).slice(0, 5)
    .map((index) => aboutEntry(`entry ${index}`));
  const name = selected === null ? undefined : run.servers[selected];
  if (name !== undefined) open.unshift(...aboutServer(name, servers[selected!]!));
  if (new Set(up.map(lastEntry)).size > 1) {
    open.push(either("the logs agree", false,
      { holds: "Do the logs differ?", fails: "Why do the logs differ?" }));
  }
  return open.filter(({ question }) => known.every((each) => each.question !== question));
}

function either(
  condition: string, holds: boolean, headings: { holds: string; fails: string },
): OpenQuestion {
  return { question: holds ? headings.holds : headings.fails, condition, headings };
}

/** `entry` is "entry 3" or "entry 3 of term 2". The answer decides which heading it gets. */
export function aboutEntry(entry: string): OpenQuestion {
  return either(`${entry} is committed`, false,
    { holds: `Why is ${entry} committed?`, fails: `Why is ${entry} not committed?` });
}

function lastEntry({ log, snapshot }: ServerState): string {
  const index = Object.keys(log ?? {}).at(-1);
  if (index !== undefined) return `${index}^${log![index]!.term}`;
  return snapshot ? `${snapshot.lastIncludedIndex}^${snapshot.lastIncludedTerm}` : "";
}

function aboutServer(name: string, { role, running, votedFor }: ServerState): OpenQuestion[] {
  if (running !== "up") return [];
  const leading = either(`${name} is leader`, role === "leader",
    { holds: `Why does ${name} lead?`, fails: `Why is ${name} not leader?` });
  if (votedFor === undefined) return [leading];
  return [leading, either(`${name} has voted for ${votedFor}`, true, {
    holds: `Why has ${name} voted for ${votedFor}?`,
    fails: `Why has ${name} not voted for ${votedFor}?`,
  })];
}

// Suggests conditions that make sense in most moments.
function offer(list: HTMLElement, { run, servers }: Moment): void {
  const commands = servers.flatMap(({ log }) => Object.values(log ?? {}).slice(-9))
    .flatMap(({ text, configures }) => (text && !configures && text !== "no-op" ? [text] : []));
  const wanted = [
    "there is a leader",
    ...[...new Set(commands)].slice(-9).map((command) => `${command} is committed`),
    ...run.servers.slice(0, 9).map((name) => `${name} is leader`),
    "the logs agree",
  ];
  if (wanted.join("\n") === list.dataset["of"]) return;
  list.dataset["of"] = wanted.join("\n");
  list.replaceChildren(...wanted.map((value) => el("option", { value })));
}
