// The text of the scenario. A line that acted is a link to that moment. The line that acted last is
// marked, and so are expectations that failed.
import { clock } from "../controls/time-bar";
import type { Control, Moment, Part } from "../data/moment";
import type { Failure, Run } from "../data/run";
import { countWhile } from "../data/telling";
import { attribute, el } from "../drawing/dom";

export function scenario(control: Control): Part {
  const element = el("div", { className: "ed", tabIndex: 0, role: "group",
    "aria-label": "Text of the scenario" });
  let run: Run | null = null;
  /** The lines that act, and the number of failures, in the present drawing. */
  let drawn = "";
  let lines: HTMLElement[] = [];
  let marked: HTMLElement | null = null;
  let present = 0;

  // A line may act several times. Goes to its next time, or else to its first.
  function go(line: number): void {
    const places = run!.steps.filter((step) => step[1] === line).map(([place]) => place);
    control.goTo(places.find((place) => place > present) ?? places[0]!);
  }

  // The other lines of the step that begins at `line`: those with more indentation.
  function restOf(line: number): number[] {
    const texts = run!.scenario.split("\n").slice(0, lines.length);
    const indent = (text: string): number => text.search(/\S/);
    const from = indent(texts[line - 1]!);
    const found = texts.slice(line).findIndex((text) => indent(text) <= from);
    const length = found < 0 ? texts.length - line : found;
    return Array.from({ length }, (_, i) => line + 1 + i);
  }

  function build(): void {
    const acting = new Set(run!.steps.map(([, line]) => line));
    const failed = new Map<number, Failure[]>();
    for (const failure of run!.failures) {
      failed.set(failure.line, [...(failed.get(failure.line) ?? []), failure]);
    }
    lines = run!.scenario.replace(/\n$/, "").split("\n").map((content, i) => {
      const number = i + 1;
      const words = el("span", { className: "words" }, ...colored(content));
      const line = acting.has(number)
        ? el("button", { type: "button", title: "Go to the moment when this line acted",
          on: { click: () => go(number) } }, el("i", {}, number), words)
        : el("span", {}, el("i", {}, number), words);
      const its = failed.get(number) ?? [];
      return el("li", { className: its.length > 0 ? "ln err" : "ln" }, line,
        ...its.map((failure) => note(failure, control)));
    });
    marked = null;
    element.replaceChildren(el("ol", {}, ...lines));
  }

  return {
    element,
    show(moment: Moment) {
      present = moment.place;
      run = moment.run;
      const { steps, failures } = run;
      // More lines may act while the run grows.
      const key = `${[...new Set(steps.map(([, line]) => line))]} ${failures.length}`;
      if (key !== drawn) build();
      drawn = key;
      const step = steps[countWhile(steps.length, (i) => steps[i]![0] <= moment.place) - 1];
      const line = step ? lines[step[1] - 1] ?? null : null;
      if (line === marked) return;
      for (const each of lines) each.classList.remove("acted", "part");
      if (marked) attribute(marked, "aria-current", null);
      marked = line;
      if (!line || !step) return;
      line.classList.add("acted");
      attribute(line, "aria-current", "step");
      for (const each of restOf(step[1])) lines[each - 1]!.classList.add("part");
      const y = line.offsetTop;
      if (y < element.scrollTop + 20 || y > element.scrollTop + element.clientHeight - 40) {
        element.scrollTop = y - 24;
      }
    },
  };
}

// Marks the keys and comments of YAML.
function colored(line: string): (HTMLElement | string)[] {
  const remark = /(^|\s)#/.exec(line);
  const end = remark ? remark.index + remark[1]!.length : line.length;
  const key = /^(\s*(?:- )?)([A-Za-z][\w -]*)(?=:(?:\s|$))/.exec(line.slice(0, end));
  const rest = line.slice(key?.[0].length ?? 0, end);
  return [
    ...(key ? [key[1]!, el("b", {}, key[2]!)] : []),
    rest,
    ...(remark ? [el("em", {}, line.slice(end))] : []),
  ];
}

function note(failure: Failure, control: Control): HTMLElement {
  return el("div", { className: "fail" },
    el("p", {}, el("b", {}, "Expected: "), failure.expected),
    el("p", {}, el("b", {}, "Instead: "), failure.instead),
    ...failure.why.map((reason) => el("p", {}, reason)),
    el("button", { type: "button", className: "btn sm",
      on: { click: () => control.goToTime(failure.time) } }, `Go to ${clock(failure.time)}`));
}
