// The runs that a page carries.
import { dataIn, Unreadable } from "./packed";
import type { Run, Runs } from "./run";

export const damaged =
  "This file is damaged, so the runs in it cannot be shown. Ask for a new copy.";

export async function open(): Promise<Run[]> {
  try {
    const { runs } = await dataIn("runs").json() as Runs;
    if (runs.length > 0 && runs.every((run) => run.facts.length > 0)) return runs;
  } catch (error) {
    if (error instanceof Unreadable) throw error;
    console.error(error);
  }
  throw new Unreadable(damaged);
}
