// The state of the servers as the paper's Figure 2 lists it. A field that the newest step changed
// is marked, and its old value stands before the new one.
import type { Moment, Part } from "../data/moment";
import type { Foreign, ServerState } from "../data/run";
import { attribute, el, text } from "../drawing/dom";
import { roleWord, serverIcon, termWords } from "../drawing/shapes";

/** Boxes side by side. Of more servers, the panel shows the selected one and the leader. */
const most = 5;

interface Field {
  name: string;
  /** The part of ServerState that it shows. */
  key: keyof ServerState;
  /** null if a server in this role has no such field. */
  read(state: ServerState): string | null;
  /** The part of the old value that is gone. Without this function, all of it is. */
  gone?(was: string, now: string): string;
}

const sections: { title: string; fields: Field[] }[] = [
  { title: "Persistent", fields: [
    { name: "currentTerm", key: "currentTerm", read: (state) =>
      state.currentTerm < 0 ? null : String(state.currentTerm) },
    { name: "votedFor", key: "votedFor", read: (state) => state.votedFor ?? "none" },
    { name: "log", key: "log", read: logText, gone: droppedEntries },
    { name: "snapshot", key: "snapshot", read: ({ snapshot }) =>
      snapshot ? `to ${snapshot.lastIncludedIndex}^${snapshot.lastIncludedTerm}` : null },
  ] },
  { title: "Volatile", fields: [
    { name: "commitIndex", key: "commitIndex", read: (state) => String(state.commitIndex) },
    { name: "lastApplied", key: "lastApplied", read: (state) => String(state.lastApplied) },
  ] },
  { title: "By role", fields: [
    { name: "role", key: "role", read: roleWord },
    { name: "leader", key: "leaderId", read: (state) => state.leaderId ?? null },
    { name: "votes", key: "votes", read: ({ votes }) => votes ? pairsOf(votes) : null },
    { name: "nextIndex", key: "peers", read: ({ peers }) =>
      peers ? pairsOf(peers, (peer) => peer.nextIndex) : null },
    { name: "matchIndex", key: "peers", read: ({ peers }) =>
      peers ? pairsOf(peers, (peer) => peer.matchIndex) : null },
  ] },
  { title: "Host", fields: [
    { name: "timer, ms", key: "deadline", read: ({ deadline }) =>
      deadline === undefined ? "none" : (deadline / 1000).toFixed(1) },
    { name: "on disk to", key: "durableIndex", read: (state) => String(state.durableIndex) },
    { name: "members", key: "configuration", read: (state) => state.configuration },
  ] },
];
const fields = sections.flatMap((section) => section.fields);

function pairsOf<T>(values: Record<string, T>, shown: (value: T) => unknown = String): string {
  const names = Object.keys(values);
  const some = names.slice(0, 12).map((name) => `${name} ${shown(values[name]!)}`).join(", ");
  return names.length > 12 ? `${some} …` : some || "none";
}

// The newest entries: there may be thousands.
function logText({ log, snapshot }: ServerState): string {
  const indexes = Object.keys(log ?? {});
  const some = indexes.slice(-6).map((index) => `${index}^${log![index]!.term}`).join(" ");
  if (indexes.length === 0) return snapshot ? "nothing after the snapshot" : "empty";
  return indexes.length > 6 ? `… ${some}` : some;
}

// "2^1" if "1^1 2^1" became "1^1 2^2". Entries that moved out of sight do not count.
function droppedEntries(was: string, now: string): string {
  const left = now.split(" ");
  const first = parseInt(left.find((entry) => /^\d/.test(entry)) ?? "1", 10);
  return was.split(" ")
    .filter((entry) => parseInt(entry, 10) >= first && !left.includes(entry)).join(" ");
}

interface Box {
  element: HTMLElement;
  show(state: ServerState, before: (string | null)[], changed: Set<string>): void;
}

function boxOf(name: string, foreign?: Foreign): Box {
  const isKnown = ({ key }: Field): boolean => foreign?.told.includes(key) ?? true;
  const icon = serverIcon(name, 28);
  const role = el("span", { className: "faint" });
  const rows = fields.map((field) => {
    const old = el("s");
    const now = el("span");
    return { dt: el("dt", {}, field.name), dd: el("dd", {}, old, " ", now), old, now };
  });
  const groups = sections.map(({ title, fields: its }) => {
    const own = its.map((field) => rows[fields.indexOf(field)]!);
    return el("div", { hidden: !its.some(isKnown) }, el("h3", {}, title),
      el("dl", {}, ...own.flatMap(({ dt, dd }) => [dt, dd])));
  });
  const element = el("article", { className: "box", "aria-label": `State of ${name}` },
    el("header", {}, icon.svg, el("b", { title: name }, name.slice(0, 200)), role),
    el("div", { className: "two" }, el("div", {}, groups[0], groups[1]),
      el("div", {}, groups[2], groups[3])));
  return {
    element,
    show(state, before, changed) {
      icon.show(state);
      text(role, roleWord(state) + termWords(state.currentTerm, ", "));
      fields.forEach(({ key, read, gone }, i) => {
        const { dt, dd, old, now } = rows[i]!;
        const value = isKnown(fields[i]!) ? read(state) : null;
        const was = before[i] ?? null;
        dt.hidden = dd.hidden = value === null;
        const isNew = changed.has(key) && was !== value;
        attribute(dt, "class", isNew ? "chg" : null);
        attribute(dd, "class", isNew ? "chg" : null);
        text(now, value ?? "");
        text(old, !isNew || was === null ? "" : gone ? gone(was, value ?? "") : was);
      });
    },
  };
}

export function inspector(): Part {
  const element = el("div", { className: "fig", tabIndex: 0, role: "group",
    "aria-label": "State of the servers" });
  let run: Moment["run"] | null = null;
  const boxes = new Map<number, Box>();
  let first = -1;
  let before: (string | null)[][] = [];

  return {
    element,
    show(moment) {
      if (run !== moment.run) {
        run = moment.run;
        boxes.clear();
        first = -1;
      }
      if (first !== moment.first) {
        first = moment.first;
        moment.replay.seek(first - 1);
        before = moment.servers.map((state) => first === 0 ? []
          : fields.map((field) => field.read(state)));
        moment.replay.seek(moment.place);
      }
      const shown = shownOf(moment).map((server) => {
        if (!boxes.has(server)) boxes.set(server, boxOf(run!.servers[server]!, run!.foreign));
        const box = boxes.get(server)!;
        const patches = moment.changed.get(server + 1) ?? [];
        const changed = new Set(patches.flatMap((patch) => Object.keys(patch)));
        box.show(moment.servers[server]!, before[server]!, changed);
        return box.element;
      });
      const isSame = shown.length === element.childElementCount
        && shown.every((box, i) => element.children[i] === box);
      if (!isSame) element.replaceChildren(...shown);
    },
  };
}

// All servers if they fit. Otherwise the selected or acting one, and the newest leader.
function shownOf({ run, servers, selected, changed }: Moment): number[] {
  if (servers.length <= most) return servers.map((_, server) => server);
  const leaders = servers.map((_, server) => server)
    .filter((server) => servers[server]!.role === "leader" && servers[server]!.running !== "down")
    .sort((a, b) => servers[b]!.currentTerm - servers[a]!.currentTerm);
  const acting = [...changed.keys()].filter((server) => server > 0).map((server) => server - 1);
  const wanted = [selected ?? acting[0] ?? 0, leaders[0] ?? 0, ...acting, ...run.servers.keys()];
  return [...new Set(wanted)].slice(0, 2);
}
