// As repeat.py.
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { enqueue } from "./tasks.mjs";

for (;;) {
  await enqueue(Number(readFileSync("round", "utf-8"))).catch(console.error);
  await sleep(100);
}
