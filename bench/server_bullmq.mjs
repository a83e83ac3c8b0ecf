// BullMQ's load for server_queues.py. Prints the seconds in which it adds and completes the jobs.
//
// usage: node server_bullmq.mjs PACKAGES PORT JOBS
import assert from "node:assert/strict";
import { createRequire } from "node:module";

const [packages, port, count] = process.argv.slice(2);
const { Queue, Worker } = createRequire(`${packages}/`)("bullmq");
const connection = { host: "127.0.0.1", port: Number(port) };
const concurrency = 64;

function fail(error) {
  console.error(error);
  process.exit(1);
}

const queue = new Queue("jobs", { connection }).on("error", fail);
const worker = new Worker("jobs", async (job) => job.data, { connection, concurrency });
worker.on("error", fail).on("failed", (_, error) => fail(error));
setTimeout(fail, 300_000, "The jobs were not completed within five minutes.").unref();

async function run(jobs) {
  const left = new Set(Array(jobs).keys());
  const completed = new Promise((resolve) => {
    worker.removeAllListeners("completed").on("completed", (_, number) => {
      if (!left.delete(number)) fail(`Job ${number} has run twice.`);
      if (left.size === 0) resolve();
    });
  });
  let next = 0;
  const produce = async () => {
    while (next < jobs) await queue.add("job", next++, { removeOnComplete: true });
  };
  await Promise.all([completed, ...Array.from({ length: concurrency }, produce)]);
}

await run(Math.ceil(count / 5)); // to warm up
const begin = performance.now();
await run(Number(count));
console.log((performance.now() - begin) / 1000);
assert.deepEqual(Object.values(await queue.getJobCounts()).filter(Boolean), []);
await Promise.all([worker.close(), queue.close()]);
