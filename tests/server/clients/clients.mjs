// npm's clients at the leader and at a follower. tests/server/npm_test.py runs this.
//
// usage: node clients.mjs PACKAGES LEADER_PORT FOLLOWER_PORT
// It prints a line when the leader should die. Its input ends when that member is back.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createRequire } from "node:module";
import { setTimeout as sleep } from "node:timers/promises";

const [packages, leader, follower] = process.argv.slice(2);
const require = createRequire(`${packages}/`);
const { createClient, WatchError } = require("redis");
const Ioredis = require("ioredis");
const Redlock = require("redlock");

const host = "127.0.0.1";
const HOUR = 3_600_000;

// Only a client of the leader may lose its connection.
function onError(port) {
  return (error) => assert.equal(port, leader, error);
}

async function connect(port) {
  // Both would give up on a busy machine.
  const redis = createClient({
    socket: { host, port: Number(port), connectTimeout: HOUR },
    commandOptions: { timeout: HOUR },
  }).on("error", onError(port));
  const io = new Ioredis({ host, port, maxRetriesPerRequest: null }).on("error", onError(port));
  await redis.connect();
  return { port, redis, io, redlock: new Redlock([io], { retryCount: 0 }) };
}

async function useRedis({ redis }, other) {
  assert.equal(await redis.flushAll(), "OK");
  assert.equal(await redis.set("x", "ä", { expiration: { type: "PX", value: HOUR } }), "OK");
  assert.equal(await redis.set("x", "b", { condition: "NX" }), null);
  assert.deepEqual(await other.redis.mGet(["x", "y"]), ["ä", null]);
  assert.deepEqual(await Promise.all([redis.incr("n"), redis.incr("n")]), [1, 2]);
  assert.deepEqual(await redis.multi().incr("n").get("n").exec(), [3, "3"]);
  assert.equal(await redis.eval("return redis.call('incr', KEYS[1])", { keys: ["n"] }), 4);
  await assert.rejects(redis.incr("x"), /not an integer/);
  const keys = [];
  for await (const some of redis.scanIterator()) keys.push(...some);
  assert.deepEqual(keys.sort(), ["n", "x"]);
  await redis.watch("n");
  await other.redis.incr("n");
  await assert.rejects(redis.multi().incr("n").exec(), WatchError);
}

async function useIoredis({ io }, other) {
  assert.equal(await io.flushall(), "OK");
  assert.equal(await io.set("x", "ä", "PX", HOUR, "NX"), "OK");
  assert.deepEqual(await other.io.mget("x", "y"), ["ä", null]);
  assert.deepEqual(await io.pipeline().incr("n").get("n").exec(), [[null, 1], [null, "1"]]);
  assert.deepEqual(await io.multi().incr("n").get("n").exec(), [[null, 2], [null, "2"]]);
  io.defineCommand("next", { numberOfKeys: 1, lua: "return redis.call('incr', KEYS[1])" });
  assert.deepEqual([await io.next("n"), await io.next("n")], [3, 4]);
  await assert.rejects(io.incr("x"), /not an integer/);
  await io.watch("n");
  await other.io.incr("n");
  assert.equal(await io.multi().incr("n").exec(), null);
}

// ioredis sends a script's text once per connection, even if that transaction is rolled back.
async function useRefusedScript({ io, port }) {
  const lua = `return redis.call(ARGV[1], KEYS[1]) -- new to the cache: ${port}`;
  io.defineCommand("onKey", { numberOfKeys: 1, lua });
  await assert.rejects(io.multi().onKey("jobs", "dump").exec(), /EXECABORT/);
  assert.deepEqual(await io.multi().onKey("jobs", "incr").exec(), [[null, 1]]);
}

async function useHeldLock(lock, rival) {
  await assert.rejects(rival.redlock.acquire(lock.resource, HOUR), Redlock.LockError);
  assert.equal(await rival.io.get(lock.resource), lock.value);
  await lock.extend(HOUR);
  await lock.unlock();
  await (await rival.redlock.acquire(lock.resource, HOUR)).unlock();
}

// Increments a key until it is told to finish.
class Counter {
  last = 0;
  goal = Infinity;

  constructor(client, key, losesConnection) {
    Object.assign(this, { client, key, losesConnection });
    this.done = this.count();
  }

  // The command that is under way when the connection breaks may count without a reply.
  async count() {
    for (let spare = this.losesConnection ? 1 : 0; this.last < this.goal; ) {
      const reply = await this.client.incr(this.key).catch((error) => {
        if (!this.losesConnection) throw error;
      });
      if (reply === undefined) continue;
      spare -= reply - (this.last + 1);
      assert.ok(reply > this.last && spare >= 0, `${this.key}: ${reply} follows ${this.last}`);
      this.last = reply;
    }
  }

  async finish() {
    this.goal = this.last + 10;
    await this.done;
    assert.equal(await this.client.get(this.key), String(this.last));
  }
}

const members = [await connect(leader), await connect(follower)];
for (const [member, other] of [members, [...members].reverse()]) {
  await useRedis(member, other);
  await useIoredis(member, other);
  await useRefusedScript(member);
  await useHeldLock(await member.redlock.acquire("lock", HOUR), other);
}

const locks = await Promise.all(members.map(({ redlock, port }) => redlock.acquire(port, HOUR)));
const counters = members.flatMap(({ port, redis, io }) => [
  new Counter(redis, `redis at ${port}`, port === leader),
  new Counter(io, `ioredis at ${port}`, port === leader),
]);
while (counters.some((counter) => counter.last < 10)) await sleep(10);
console.log("kill the leader");
await once(process.stdin.resume(), "end");
await Promise.all(counters.map((counter) => counter.finish()));
await useHeldLock(locks[0], members[1]);
await useHeldLock(locks[1], members[0]);
await Promise.all(members.flatMap(({ redis, io }) => [redis.close(), io.quit()]));
console.log("done");
