// As produce.py. It ends when BullMQ's stream of events has told that each job is completed.
import { once } from "node:events";
import { createInterface } from "node:readline";
import { QueueEvents } from "bullmq";
import { enqueue, queue } from "./tasks.mjs";

const completed = new Set();
const events = new QueueEvents(queue.name, { connection: queue.opts.connection, lastEventId: "0" });
events.on("completed", ({ jobId }) => completed.add(jobId));

const ids = [];
for await (const line of createInterface({ input: process.stdin })) {
  ids.push((await enqueue(...line.split(" ").map(Number))).id);
}
for (const id of ids) {
  while (!completed.has(id)) await once(events, "completed");
}
await Promise.all([events.close(), queue.close()]);
