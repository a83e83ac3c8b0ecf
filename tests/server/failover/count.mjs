// As count.py. The writes of one line are in flight together.
import { appendFileSync } from "node:fs";
import { createInterface } from "node:readline";
import * as example from "./example.mjs";

async function write(counter) {
  try {
    if (example.enqueue) return (await example.enqueue(Number(counter))).id;
    return await example.store.incr(counter);
  } catch (error) {
    console.error(String(error));
    return "";
  }
}

for await (const line of createInterface({ input: process.stdin })) {
  const [counter, times] = line.split(" ");
  const replies = await Promise.all(Array.from({ length: times }, () => write(counter)));
  appendFileSync("outcomes", replies.map((reply) => `${counter} ${reply}\n`).join(""));
}
