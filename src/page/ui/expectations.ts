// A scenario's expectations, and the names that it gives to servers, are its author's tests. A
// learner who changes the run breaks them, and that is no failure. So the page does not tell them.
import type { Fact, Run } from "./run";

const isTest = (fact: Fact | undefined): boolean => fact?.kind === "expected" ||
  (fact?.kind === "said" && /^The scenario calls .*'$/.test(String(fact["text"])));

/** Takes the author's tests out of the parts of one run. The facts stay as they are. */
export class Untested {
  private readonly steps = new Set<number>();
  private known = 0;

  /** Call this for each part, in their order. */
  strip(part: Run): void {
    const factAt = (place: number): Fact | undefined => part.facts[place - this.known];
    for (const fact of part.facts) if (isTest(fact)) this.steps.add(fact.step);
    part.sentences = part.sentences.filter(({ steps }) => !steps.every((s) => this.steps.has(s)));
    part.marks = part.marks.filter(([place]) => !isTest(factAt(place)));
    part.notes = part.notes.filter(([place]) => !isTest(factAt(place)));
    part.failures = [];
    part.untold = this.steps;
    this.known += part.facts.length;
  }
}
