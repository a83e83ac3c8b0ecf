// One addBulk() of npm's bull. tests/server/applications_test.py runs this.
//
// usage: node bull.mjs PACKAGES PORT COUNT
// It prints how many jobs addBulk() has returned.
import { createRequire } from "node:module";

const [packages, port, count] = process.argv.slice(2);
const Queue = createRequire(`${packages}/`)("bull");

const queue = new Queue("mail", { redis: { host: "127.0.0.1", port: Number(port) } });
const jobs = Array.from({ length: Number(count) }, (_, number) => ({ data: { number } }));
console.log((await queue.addBulk(jobs)).length);
await queue.close();
