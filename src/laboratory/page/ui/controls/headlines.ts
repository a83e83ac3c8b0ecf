// The sentences that free play shows while time passes: what happens to the servers and their
// network, elections, and what becomes of a command. The arrow keys still reach all sentences.
import type { Run, Sentence } from "../data/run";
import { countWhile } from "../data/telling";

const kinds = new Set(["paused", "resumed", "proposalAccepted", "proposalRefused", "transferBegun",
  "entriesTruncated"]);

/** Whether the sentence tells a fact with a mark on the bar of time, or one of these kinds. */
export function isHeadline({ facts, marks }: Run, { steps }: Sentence): boolean {
  return steps.some((step) => {
    const first = countWhile(facts.length, (place) => facts[place]!.step < step);
    const [marked] = marks[countWhile(marks.length, (i) => marks[i]![0] < first)] ?? [];
    if (facts[marked ?? -1]?.step === step) return true;
    for (let place = first; facts[place]?.step === step; ++place) {
      if (kinds.has(facts[place]!.kind)) return true;
    }
    return false;
  });
}
