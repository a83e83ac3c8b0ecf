// The findings of a run: violated properties, broken invariants and expectations that did not hold.
import type { Run } from "../data/run";

export interface Finding {
  place: number;
  time: number;
  /** "LeaderCompleteness is violated" */
  title: string;
  reason: string;
  /** The meaning of the violated property, or empty. */
  meaning: string;
  /** Further lines that show the violation. */
  evidence: string[];
  /** Of a foreign run: the sentences that lead to it. */
  events: [place: number, time: number, sentence: string][];
  /** The name of the violated property, or empty. */
  property: string;
  /** The time of the earlier event that the violation contradicts. */
  earlier: number | undefined;
}

export function findingsOf(run: Run): Finding[] {
  return run.marks.filter(([, mark]) => mark === "violation").map(([place]) => {
    const fact = run.facts[place]!;
    const property = fact.kind === "invariantBroken" ? "Invariant" : String(fact["property"] ?? "");
    const failure = run.failures.find(({ time, expected }) =>
      fact.kind === "expected" && time === fact.time && expected === fact["text"]);
    return {
      place,
      time: fact.time,
      title: run.deeds[place] ?? fact.kind,
      reason: fact.reason ?? "",
      meaning: run.properties.find(({ name }) => name === property)?.meaning ?? "",
      evidence: failure ? [...failure.instead.split("\n").slice(1), ...failure.why]
        : fact["evidence"] as string[] | undefined ?? [],
      events: fact["events"] as Finding["events"] | undefined ?? [],
      property,
      earlier: run.earlier[property],
    };
  });
}
