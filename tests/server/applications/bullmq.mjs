// A queue of BullMQ. applications_test.py and disk_test.py of tests/server run this.
//
// usage: node bullmq.mjs PACKAGES PORT
// It answers each line of its input with JSON: `add COUNT`, `drain`, `work`, `workers` or
// `completed`.
import { createRequire } from "node:module";
import { createInterface } from "node:readline";

const [packages, port] = process.argv.slice(2);
const { Queue, Worker } = createRequire(`${packages}/`)("bullmq");

const NAME = "email-notifications";
const BATCH = 1000;
const connection = { host: "127.0.0.1", port: Number(port) };
const queue = new Queue(NAME, { connection });
let worker;

const actions = {
  async add(count) {
    for (let first = 0; first < count; first += BATCH) {
      await queue.addBulk(Array.from({ length: Math.min(BATCH, count - first) },
        (_, index) => ({ name: "mail", data: { number: first + index } })));
    }
    return queue.count();
  },
  async drain() {
    await queue.drain();
    return queue.count();
  },
  async work() {
    worker = new Worker(NAME, async () => {}, { connection });
    await worker.waitUntilReady();
    return true;
  },
  workers: () => queue.getWorkersCount(),
  completed: () => queue.getCompletedCount(),
};

for await (const line of createInterface({ input: process.stdin })) {
  const [action, count] = line.split(" ");
  console.log(JSON.stringify(await actions[action](Number(count))));
}
await worker?.close();
await queue.close();
