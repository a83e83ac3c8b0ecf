// Files that a person opens in the lab: a scenario, or a replay, which the lab runs again. Their
// contents are only text.
import { clock } from "../controls/time-bar";
import type { File as Scenario } from "../data/core";
import { bytesOf, textIn, Unreadable } from "../data/packed";
import type { Run } from "../data/run";
import { withSeed } from "../data/seed";

export interface Opened {
  scenario: Scenario;
  /** The recorded run of a replay. */
  replay?: Recorded;
}

export type Recorded = Pick<Run, "digest" | "facts" | "deeds">;

const most = { file: 64 << 20, scenario: 1 << 20, replay: 512 << 20 };
/** The beginnings of the diagrams that the page exports: SVG, Mermaid and ShiViz. */
const diagram = /^(?:<svg|<\?xml|sequenceDiagram|\(\?<host>)/;

/** Throws Unreadable, which says what is wrong with the file. */
export async function openedFrom(file: File): Promise<Opened> {
  const name = file.name.slice(0, 200);
  if (file.size > most.file) throw new Unreadable(`${name} is too large to be a scenario.`);
  const text = await file.text().catch(() => {
    throw new Unreadable(`${name} cannot be read.`);
  });
  if (/^\s*<!doctype html/i.test(text)) return replayIn(name, text);
  if (/^\s*\{"time":\d+,"step":/.test(text)) {
    throw new Unreadable(`${name} holds the facts of a run, not its scenario. ` +
      "Open the scenario, or the replay's page.");
  }
  // As in the terminal, only a remark may have bytes that are not UTF-8.
  if (file.size > most.scenario || diagram.test(text) || /\0|^[^#\n]*\uFFFD/m.test(text)) {
    throw new Unreadable(`${name} is not a scenario: expected YAML or a replay's page.`);
  }
  return { scenario: { path: name, text } };
}

async function replayIn(name: string, html: string): Promise<Opened> {
  const packed = /<script type="text\/plain" id="(runs|scenarios)">([^<]*)/.exec(html);
  if (!packed) throw new Unreadable(`${name} is a web page that Raftlab has not written.`);
  if (packed[1] === "scenarios") {
    throw new Unreadable(`${name} is a lab, too. Open it in the browser, not in this page.`);
  }
  let json: string;
  let data: unknown;
  try {
    json = await textIn(bytesOf(packed[2]!.trim()), most.replay);
    data = JSON.parse(json);
  } catch {
    throw new Unreadable(`${name} is damaged. Ask for a new copy.`);
  }
  const [run] = (data as { runs?: Record<string, unknown>[] } | null)?.runs ?? [];
  const { path, scenario, digest, facts, deeds } = run ?? {};
  // In older replays, the seed is a number with more bits than JSON.parse() keeps. No text matches,
  // because its quotes are escaped.
  const seed = /[{,]"seed":"?(\d{1,20})"?[,}]/.exec(json)?.[1];
  if (typeof scenario !== "string" || typeof path !== "string" || seed === undefined) {
    throw new Unreadable(`${name} has an unknown format. If a newer Raftlab has ` +
      "written it, open it in a newer lab.");
  }
  const opened = { path: path.slice(0, 200), text: withSeed(scenario, seed) };
  // The first replays had no digest.
  const isWhole = typeof digest === "string" && Array.isArray(facts) && Array.isArray(deeds);
  return { scenario: opened, ...(isWhole && { replay: { digest, facts, deeds } }) };
}

/** The first difference between a run and its replay, in words; null if they are the same. */
export function partingOf(replay: Recorded, run: Run): string | null {
  if (replay.digest === run.digest) return null;
  const count = Math.max(replay.facts.length, run.facts.length);
  let place = 0;
  while (place < count && isSame(replay.facts[place], run.facts[place])) ++place;
  if (place === count) return "the replay's digest is that of another run";
  const told = (facts: unknown[], deeds: unknown[]): string =>
    (facts[place] === undefined ? "nothing more happens" : String(deeds[place]).slice(0, 200));
  const time = run.facts[place]?.time ?? run.end;
  const [there, here] = [told(replay.facts, replay.deeds), told(run.facts, run.deeds)];
  if (there === here) return `fact ${place + 1} (${clock(time)}, "${here}") differs in a detail`;
  return `fact ${place + 1} (${clock(time)}) is "${there}" in the replay, and "${here}" here`;
}

const isSame = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);
