// For each key in its input, it prints the value that the cache of node-redis gives.
//
// usage: node cache.mjs PACKAGES PORT
import { createRequire } from "node:module";
import { createInterface } from "node:readline";

const [packages, port] = process.argv.slice(2);
const { createClient } = createRequire(`${packages}/`)("redis");
const client = createClient({ url: `redis://127.0.0.1:${port}`, RESP: 3, clientSideCache: {} });
await client.on("error", console.error).connect();
for await (const key of createInterface({ input: process.stdin })) {
  console.log(await client.get(key).catch(() => "error"));
}
client.destroy();
