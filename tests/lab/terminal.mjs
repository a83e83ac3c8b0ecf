// What the program makes of a scenario that the lab has exported: the judge of the page's tests.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { folder } from "../page/support.mjs";

function raftlab(text, argumentsFor) {
  const directory = mkdtempSync(join(folder, "export-"));
  writeFileSync(join(directory, "it.yaml"), text);
  return new Promise((done, fail) => {
    execFile(process.env.RAFTLAB, argumentsFor(directory), { maxBuffer: 1 << 28 },
      (error, stdout, stderr) => (error && error.code !== 1
        ? fail(new Error(`${stderr}\n${text}`)) : done(stdout)));
  });
}

export const factsIn = (lines) => lines.trim().split("\n").map((line) => JSON.parse(line));

/** The facts of `raftlab run`, without the first, which names the file. */
export async function factsOfRun(text, ...flags) {
  const lines = await raftlab(text, (at) => ["run", join(at, "it.yaml"), "--json", ...flags]);
  return factsIn(lines).slice(1);
}

/** "at 12 ms" if `raftlab lab --check` accepts the lesson, or else null. */
export async function solvedAt(text) {
  const table = await raftlab(text, (at) => ["lab", "--check", at]);
  assert.match(table, /^(yes|no) /m);
  return /^yes .* (at [\d.]+ m?s)/m.exec(table)?.[1] ?? null;
}

const roles = { started: "follower", becameFollower: "follower", steppedDown: "follower",
  preVotesRequested: "pre-candidate", becameCandidate: "candidate", becameLeader: "leader",
  crashed: "down" };

/** The servers, the links that are down, and the messages in flight after these facts. */
export function clusterAfter(facts) {
  const servers = new Map();
  const [cut, apart, messages] = [new Set(), new Set(), []];
  for (const fact of facts) {
    const { kind, server, term, message, from, to, groups } = fact;
    if (kind === "started") servers.set(server, { isPaused: false });
    const its = servers.get(server) ?? {};
    Object.assign(its, { role: roles[kind] ?? its.role, term });
    if (["paused", "resumed", "crashed"].includes(kind)) its.isPaused = kind === "paused";
    if (kind === "healed") cut.clear();
    if (kind === "healed" || kind === "partitioned") apart.clear();
    for (const way of groups ? waysBetween(groups, [...servers.keys()]) : []) apart.add(way);
    if (kind === "linkChanged" && fact.before.up && !fact.after.up) cut.add(`${from}>${to}`);
    if (kind === "linkChanged" && !fact.before.up && fact.after.up) {
      (cut.has(`${from}>${to}`) ? cut : apart).delete(`${from}>${to}`);
    }
    const way = message && `${message.from}>${message.to}`;
    if (kind === "messageSent" || kind === "messageDuplicated") messages.push(way);
    if (kind === "messageDelivered" || kind === "messageLost") {
      messages.splice(messages.indexOf(way), 1);
    }
  }
  return { servers, down: cut.union(apart), messages: messages.sort() };
}

function waysBetween(groups, names) {
  const groupOf = (name) => groups.findIndex((group) => group.includes(name));
  return names.flatMap((a) => names.filter((b) => groupOf(a) !== groupOf(b))
    .map((b) => `${a}>${b}`));
}
