// The servers at any place of a run. When the page first comes to a place, seek() turns its merge
// patches into single assignments that it can undo, so that going back costs as much as going
// forward.
import type { Patch, Run, ServerState } from "./run";

type Values = Record<string, unknown>;

const isObject = (value: unknown): value is Values =>
  typeof value === "object" && value !== null && !Array.isArray(value);

// A copy without a prototype, so that "__proto__" is a key like any other.
function fresh(value: Values): Values {
  const out = Object.create(null) as Values;
  for (const key of Object.keys(value)) {
    const inner = value[key];
    if (inner !== null) out[key] = isObject(inner) ? fresh(inner) : inner;
  }
  return out;
}

/** Applies `patch` to `target`, which has no prototype. */
export function apply(target: Values, patch: Patch): void {
  for (const key of Object.keys(patch)) {
    const value = patch[key];
    const old = target[key];
    if (isObject(value) && isObject(old)) apply(old, value);
    else set(target, key, valueOf(value));
  }
}

// The value to set; undefined removes the key.
const valueOf = (value: unknown): unknown =>
  value === null ? undefined : isObject(value) ? fresh(value) : value;

function set(target: Values, key: string, value: unknown): void {
  if (value === undefined) delete target[key];
  else target[key] = value;
}

export class Replay {
  /** The servers after the latest seek(). The next one changes them, so keep no part of them. */
  readonly servers: ServerState[];
  readonly network: { down?: Record<string, Record<string, true>> } = Object.create(null) as object;

  // One assignment at each index: the key of an object, and its values before and after; undefined:
  // absent. An object that comes back is the same one, so the assignments within it stay valid.
  private readonly targets: Values[] = [];
  private readonly keys: string[] = [];
  private readonly before: unknown[] = [];
  private readonly after: unknown[] = [];
  /** The place of each assignment. */
  private readonly places: number[] = [];
  private done = 0;
  /** How many of the run's changes have become assignments. */
  private known = 0;

  constructor(private readonly run: Run) {
    this.servers = run.servers.map(() => Object.create(null) as ServerState);
    this.seek(0);
  }

  /** Goes to the moment after the fact at `place`. */
  seek(place: number): void {
    const { targets, keys, before, after, places } = this;
    for (; this.done < places.length && places[this.done]! <= place; ++this.done) {
      set(targets[this.done]!, keys[this.done]!, after[this.done]);
    }
    this.explore(place);
    for (; this.done > 0 && places[this.done - 1]! > place; --this.done) {
      set(targets[this.done - 1]!, keys[this.done - 1]!, before[this.done - 1]);
    }
  }

  /** Adds the patches of the facts from `first` to `last`, by server; 0: the network. */
  collect(first: number, last: number, changed: Map<number, Patch[]>): void {
    const { changes } = this.run;
    let i = 0;
    for (let end = changes.length; i < end; ) {
      const middle = (i + end) >> 1;
      if (changes[middle]![0] < first) i = middle + 1;
      else end = middle;
    }
    for (; i < changes.length && changes[i]![0] <= last; ++i) {
      const [, server, patch] = changes[i]!;
      const patches = changed.get(server);
      if (patches) patches.push(patch);
      else changed.set(server, [patch]);
    }
  }

  // Makes the changes up to `place` that are not yet assignments.
  private explore(place: number): void {
    const { changes } = this.run;
    for (; this.known < changes.length && changes[this.known]![0] <= place; ++this.known) {
      const [at, server, patch] = changes[this.known]!;
      const whole = server === 0 ? this.network : this.servers[server - 1]!;
      this.take(at, whole as unknown as Values, patch);
      this.done = this.places.length;
    }
  }

  private take(place: number, target: Values, patch: Patch): void {
    for (const key of Object.keys(patch)) {
      const value = patch[key];
      const old = target[key];
      if (isObject(value) && isObject(old)) {
        this.take(place, old, value);
        continue;
      }
      const now = valueOf(value);
      this.targets.push(target);
      this.keys.push(key);
      this.before.push(old);
      this.after.push(now);
      this.places.push(place);
      set(target, key, now);
    }
  }
}
