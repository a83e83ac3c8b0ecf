// A server of Socket.IO with one user. tests/server/applications_test.py runs this.
//
// usage: node socket_io.mjs PACKAGES PORT createAdapter|createShardedAdapter USER
// It answers each line `fetch` with the users that fetchSockets() finds, as JSON.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { createRequire } from "node:module";
import { createInterface } from "node:readline";

const [packages, port, adapter, user] = process.argv.slice(2);
const require = createRequire(`${packages}/`);
const adapters = require("@socket.io/redis-adapter");
const { createClient } = require("redis");
const { Server } = require("socket.io");
const { io: connect } = require("socket.io-client");

const host = "127.0.0.1";
const publisher = createClient({ socket: { host, port: Number(port) } });
const subscriber = publisher.duplicate();
await Promise.all([publisher.connect(), subscriber.connect()]);

const http = createServer();
const io = new Server(http, { adapter: adapters[adapter](publisher, subscriber) });
await once(http.listen(0, host), "listening");
await once(connect(`http://${host}:${http.address().port}`, { auth: { user } }), "connect");

for await (const line of createInterface({ input: process.stdin })) {
  assert.equal(line, "fetch");
  const sockets = await io.fetchSockets();
  console.log(JSON.stringify(sockets.map((each) => each.handshake.auth.user).sort()));
}
// The adapter would unsubscribe from closed clients, without a way to wait for that.
process.exit(0);
