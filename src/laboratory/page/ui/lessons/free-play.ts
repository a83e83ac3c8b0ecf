// Free play: running servers, and nothing happens to them but what the person does.
import type { Titled } from "../data/core";

export const sizes = [3, 5, 7];
/** Virtual microseconds per real second: the eye follows a message, and an election comes soon. */
export const freeSpeed = 50_000;

const folder = "free-play/";
export const isFreePlay = (path: string): boolean => path.startsWith(folder);

// Each action plays the run again from its start, so a longer run would answer clicks slowly.
export function freePlay(servers: number): Titled {
  const title = `Free play: ${servers} servers`;
  const text = `title: "${title}"\nservers: ${servers}\nno-op: off\n` +
    "first election timeout: {A: 100 ms}\nnetwork: 12..20 ms\nuntil: 60 s\n";
  return { path: `${folder}${servers}-servers`, title, text };
}
