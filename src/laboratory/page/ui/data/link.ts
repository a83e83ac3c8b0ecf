// The part of the address after "#": #run=1&fact=205&time=154800&server=2&tab=facts. The time is in
// microseconds, and the rest counts from 1.
import type { Run } from "./run";

export interface Spot {
  run: number;
  /** null: the first screen. */
  place: number | null;
  /** Absent: the time of that fact. */
  time?: number | undefined;
  server: number | null;
  tab: string | null;
}

export function write({ run, place, time, server, tab }: Spot): string {
  const fields = new URLSearchParams({ run: String(run + 1) });
  if (place !== null) fields.set("fact", String(place + 1));
  if (time !== undefined) fields.set("time", String(time));
  if (server !== null) fields.set("server", String(server + 1));
  if (tab !== null) fields.set("tab", tab);
  return `#${fields}`;
}

/** null if the fragment does not fit these runs. */
export function read(fragment: string, runs: Run[]): Spot | null {
  const fields = new URLSearchParams(fragment.replace(/^#/, ""));
  const keys = ["run", "fact", "time", "server", "tab"];
  let isSound = [...fields.keys()].every((key) => keys.includes(key));
  const number = (name: string, count: number): number | null => {
    const value = fields.get(name);
    if (value === null) return null;
    if (!/^[1-9]\d{0,14}$/.test(value) || Number(value) > count) isSound = false;
    return Number(value) - 1;
  };
  const run = number("run", runs.length) ?? 0;
  const chosen = runs[run];
  if (!chosen) return null;
  const place = number("fact", chosen.facts.length);
  const server = number("server", chosen.servers.length);
  const time = fields.has("time") ? number("time", chosen.end)! + 1 : undefined;
  return isSound ? { run, place, time, server, tab: fields.get("tab") } : null;
}
