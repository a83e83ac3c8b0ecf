// A scenario's expectations, and the names that it gives to servers, are its author's tests. A
// learner who changes the run breaks them, and that is no failure. So the page does not tell them.
// Nor does it tell that a lesson's mutant breaks a rule: the lesson says so itself, and its alarm
// is for the harm that follows.
import type { Fact, Run } from "../data/run";

// The second pattern is namingRemark of trace/opening.h, a part of the format of the facts.
const isTest = (fact: Fact | undefined): boolean => fact?.kind === "expected" ||
  (fact?.kind === "said" && /^The scenario calls .*'$/.test(String(fact["text"])));

/** These properties say that a server keeps the rules. The others say what the rules protect. */
const rules: unknown[] = ["Conformance", "Invariant"];
const breaksRule = (fact: Fact | undefined): boolean =>
  fact?.kind === "invariantBroken" || rules.includes(fact?.["property"]);
const hasMutant = ({ task, scenario }: Run): boolean =>
  task !== undefined && scenario.includes("# Mutant: commit-of-earlier-term");

/** Takes the author's tests out of the parts of one run. The facts stay as they are. */
export class Untested {
  private readonly steps = new Set<number>();
  private known = 0;

  /** Call this for each part, in their order. */
  strip(part: Run): void {
    const factAt = (place: number): Fact | undefined => part.facts[place - this.known];
    const isMutant = hasMutant(part);
    const isUntold = (fact: Fact | undefined): boolean =>
      isTest(fact) || (isMutant && breaksRule(fact));
    if (isMutant) part.properties = part.properties.filter(({ name }) => !rules.includes(name));
    for (const fact of part.facts) if (isUntold(fact)) this.steps.add(fact.step);
    part.sentences = part.sentences.filter(({ steps }) => !steps.every((s) => this.steps.has(s)));
    part.marks = part.marks.filter(([place]) => !isUntold(factAt(place)));
    part.notes = part.notes.filter(([place]) => !isUntold(factAt(place)));
    part.failures = [];
    part.untold = this.steps;
    this.known += part.facts.length;
  }
}
