// Finds the messages that tell nothing new: heartbeats, and the answers to them.
import type { Message } from "../data/run";
import { kindOf } from "./shapes";

export class Quiet {
  /** By link, the last index of entries that have arrived and are not yet acknowledged. */
  private readonly owed = new Map<string, number[]>();

  /** Call this for each message that arrives. */
  arrives(message: Message): void {
    if (kindOf(message) !== "AppendEntries") return;
    const { from, to, entries } = message;
    const link = `${to}\n${from}`;
    const last = Number(message["prevLogIndex"]) + entries!.length;
    this.owed.set(link, [...(this.owed.get(link) ?? []).slice(-20), last]);
  }

  /** Call this for each message that is sent. An acknowledgement of new entries is not quiet. */
  includes(message: Message): boolean {
    const kind = kindOf(message);
    if (kind !== "acknowledgement") return kind === "heartbeat";
    const link = `${message.from}\n${message.to}`;
    const reached = Number(message["matchIndex"]);
    const waiting = this.owed.get(link) ?? [];
    const left = waiting.filter((last) => last > reached);
    this.owed.set(link, left);
    return left.length === waiting.length;
  }
}
