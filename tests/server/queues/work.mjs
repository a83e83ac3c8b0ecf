// As work.py.
import { appendFileSync, existsSync, rmSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

export async function work(number) {
  appendFileSync("runs", `${number}\n`);
  while (existsSync(`hold-${number}`)) await sleep(10);
  if (existsSync(`fail-${number}`)) {
    rmSync(`fail-${number}`);
    throw new Error("on purpose");
  }
}
