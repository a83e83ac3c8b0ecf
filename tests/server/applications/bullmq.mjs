// A queue of BullMQ. Several tests of tests/server run this.
//
// usage: node bullmq.mjs PACKAGES PORT
// It answers each line of its input with JSON: `add COUNT`, `flow COUNT`, `drain`,
// `work [CONCURRENCY]`, `workers`, `completed` or `failed`.
import { createRequire } from "node:module";
import { createInterface } from "node:readline";

const [packages, port] = process.argv.slice(2);
const { FlowProducer, Queue, Worker } = createRequire(`${packages}/`)("bullmq");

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
  async flow(count) {
    const producer = new FlowProducer({ connection });
    const job = { name: "mail", queueName: NAME };
    await producer.add({ ...job, children: Array.from({ length: count }, () => job) });
    await producer.close();
    return queue.count();
  },
  async drain() {
    await queue.drain();
    return queue.count();
  },
  async work(concurrency) {
    worker = new Worker(NAME, async () => {}, { connection, concurrency: concurrency || 1 });
    await worker.waitUntilReady();
    return true;
  },
  workers: () => queue.getWorkersCount(),
  completed: () => queue.getCompletedCount(),
  failed: () => queue.getFailedCount(),
};

for await (const line of createInterface({ input: process.stdin })) {
  const [action, count] = line.split(" ");
  console.log(JSON.stringify(await actions[action](Number(count))));
}
await worker?.close();
await queue.close();
