// A stretch of a space-time diagram in words, for screen readers.
import { clock } from "../controls/time-bar";
import { roleWord, termWords } from "../drawing/shapes";
import { countMessages } from "./diagram-messages";
import type { Sight } from "./sight";

export function summaryOf(sight: Sight, from: number, to: number): string {
  const { run, lanes } = sight;
  const servers = run.servers.slice(0, 12).map((name, server) => {
    const roles = lanes.bands[server]!.filter((band) => band.from < to && band.until > from)
      .slice(0, 8)
      .map((band) => band.running === "down" ? "down"
        : roleWord({ ...band, currentTerm: band.term }) + termWords(band.term, " in "));
    return `${name}: ${roles.join(", then ")}.`;
  });
  const cuts = lanes.cuts.filter((cut) => cut.from < to && cut.until > from)
    .map((cut) => `The network is cut from ${clock(cut.from)} on: ${cut.text}.`);
  const messages = countMessages(sight, from, to);
  return [
    `Space-time diagram from ${clock(from)} to ${clock(to)}.`, ...servers, ...cuts,
    messages && `Messages: ${messages}.`, "The Facts tab lists the same.",
  ].filter(Boolean).join(" ");
}
