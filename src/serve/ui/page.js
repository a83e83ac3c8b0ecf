// The page of a member. It asks for page.json twice a second, and shows all that it gets as text.

/**
 * @typedef {{id: number, address: string, voter: boolean, answers: boolean, role: ?string,
 *   term: ?number, lag: ?number, diskBytes: ?number, freeBytes: ?number, problem: ?string,
 *   knownVersion: ?number, allowedVersion: ?number, diverged: boolean}} Member
 * @typedef {{id: number, term: number, leader: ?number, problem: ?string, version: number,
 *   members: Member[], alarms: {name: string, message: string}[]}} Status As
 *   `raftlab admin --json status` prints it.
 * @typedef {{time: string, kind: string, event: string, message: string, headline?: string,
 *   reason?: string}} Line
 * @typedef {{status: Status, stuck: string, log: Line[], noQuorum: ?string,
 *   whyNotRaised: string}} Data
 */

const pollMilliseconds = 500;
const timeoutMilliseconds = 3000;
const maxLogLines = 30;
const termColours = 8;

/** @param {string} id */
const byId = (id) => /** @type {Element} */ (document.getElementById(id));

/** @typedef {Record<string, string | number>} Attributes */
/** @type {(node: Element, attributes: Attributes, children: (Node | string)[]) => Element} */
function filled(node, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) node.setAttribute(name, String(value));
  node.append(...children);
  return node;
}

/** @type {(tag: string, attributes: Attributes, ...children: (Node | string)[]) => Element} */
const el = (tag, attributes, ...children) =>
  filled(document.createElement(tag), attributes, children);

/** @type {typeof el} */
const svg = (tag, attributes, ...children) =>
  filled(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes, children);

/**
 * Replaces only the children that differ, so that a reader can select an address or a sentence.
 * @type {(parent: Element, children: Node[]) => void}
 */
function update(parent, children) {
  const old = [...parent.childNodes];
  const wanted = children.map((child) => {
    const same = old.findIndex((each) => each.isEqualNode(child));
    return (same < 0 ? undefined : old.splice(same, 1)[0]) ?? child;
  });
  for (const each of old) each.remove();
  wanted.forEach((child, i) => {
    const present = parent.childNodes[i] ?? null;
    if (present !== child) parent.insertBefore(child, present);
  });
}

/** @type {(id: string, text: string) => void} */
const setText = (id, text) => update(byId(id), [document.createTextNode(text)]);

/** @param {number} bytes */
function sizeOf(bytes) {
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  const power = Math.min(Math.floor(Math.log2(bytes || 1) / 10), units.length - 1);
  return `${(bytes / 1024 ** power).toFixed(power > 0 ? 1 : 0)} ${units[power]}`;
}

/** In the reader's time zone, with the date unless it is today's. @param {Date} time */
function timeOf(time) {
  const ofDay = `${time.toTimeString().slice(0, 8)}.${`${1000 + time.getMilliseconds()}`.slice(1)}`;
  const isToday = time.toDateString() === new Date().toDateString();
  return isToday ? ofDay : `${time.toLocaleDateString()} ${ofDay}`;
}

/** A member of an earlier release answers, but does not tell its role. @param {Member} member */
function roleOf({ answers, role, voter, diverged }) {
  if (diverged) return "wrong";
  if (!answers) return "no answer";
  return voter || role === "leader" ? role ?? "answers" : "learner";
}

/** @type {(member: Member, x: number, y: number) => Element} */
function memberShape(member, x, y) {
  const { id, term, answers } = member;
  const colour = term ? `t${((term - 1) % termColours) + 1}` : "t0";
  const role = roleOf(member);
  const width = 14 + 8 * String(term).length;
  const badge = term === null ? [] : [
    svg("rect", { class: "badge", x: 11, y: -33, width, height: 22, rx: 11 }),
    svg("text", { class: "term", x: 11 + width / 2, y: -22 }, String(term))];
  return svg("g",
    { class: `${colour} ${answers ? role : "silent"}`, transform: `translate(${x} ${y})` },
    svg("circle", { class: "body", r: 28 }),
    ...(role === "leader" ? [svg("circle", { class: "inner", r: 21.5 })] : []),
    svg("text", { class: "number" }, String(id)),
    svg("text", { class: "role", y: 44 }, role), ...badge);
}

/** @param {Member[]} members */
function showRing(members) {
  const radius = members.length < 2 ? 0 : Math.max(96, 16 * members.length);
  const reach = Math.max(radius, 96) + 64;
  const lowest = radius * (members.length % 2 === 0 ? 1 : Math.cos(Math.PI / members.length));
  const height = radius + lowest + 112;
  byId("ring").setAttribute("viewBox", `${-reach} ${-radius - 44} ${2 * reach} ${height}`);
  update(byId("ring"), [svg("circle", { class: "track", r: radius }), ...members.map((each, i) => {
    const angle = (2 * Math.PI * i) / members.length;
    return memberShape(each, radius * Math.sin(angle), -radius * Math.cos(angle));
  })]);
}

/** @param {Member} member */
function memberRow(member) {
  const { id, address, answers, diverged, term, lag, diskBytes, freeBytes } = member;
  const { knownVersion, allowedVersion } = member;
  const hold = allowedVersion === knownVersion ? "" : `, held at ${allowedVersion}`;
  /** @param {string | false} text */
  const below = (text) => el("span", { class: "small" }, text || "");
  return el("tr", {},
    el("th", { scope: "row" }, `Member ${id}`, below(address),
      below(knownVersion !== null && `knows version ${knownVersion}${hold}`)),
    el("td", answers && !diverged ? {} : { class: "trouble" }, roleOf(member),
      below(term !== null && `term ${term}`)),
    el("td", {}, lag?.toLocaleString("en") ?? "unknown"),
    el("td", {}, diskBytes === null ? "–" : sizeOf(diskBytes),
      below(freeBytes !== null && `${sizeOf(freeBytes)} free`)));
}

/** @param {Line} line */
function logRow({ time, kind, event, message, headline, reason }) {
  const isGoodNews = event === "versionRaised" || event === "statesAgree";
  const isTrouble = (kind === "disk" || kind === "state") && !isGoodNews;
  return el("li", {},
    el("time", { class: "small mono", datetime: time }, timeOf(new Date(time))),
    el("p", {}, el("strong", isTrouble ? { class: "trouble" } : {},
      reason ? `${headline}:` : message),
    el("span", {}, reason ? ` ${reason}.` : "")));
}

/** @type {(headline: string, reason: string, state: "well" | "warning" | "alarm") => void} */
function showSummary(headline, reason, state) {
  setText("headline", headline);
  setText("reason", reason);
  byId("summary").className = state;
  document.title = `${headline} Raftlab`;
}

/** @type {(status: Status, noQuorum: ?string) => void} */
function summarize({ id, leader, term, problem, members }, noQuorum) {
  if (members.some((each) => each.id === id && each.diverged)) {
    return showSummary("This member is wrong.", problem ?? "", "alarm");
  }
  const silent = members.filter((each) => !each.answers).map((each) => each.id);
  if (leader === null) {
    return showSummary(noQuorum ? "There is no leader:" : "There is no leader.",
      noQuorum ?? problem ?? "", "alarm");
  }
  const list = new Intl.ListFormat("en").format(silent.map(String));
  const answering = silent.length === 0 ? "All members answer."
    : silent.length === 1 ? `Member ${list} does not answer.` : `Members ${list} do not answer.`;
  showSummary(`Member ${leader} leads term ${term}.`, problem ?? answering,
    silent.length > 0 || members.some((each) => each.problem) ? "warning" : "well");
}

/** @param {Data} data */
function show({ status, stuck, log, noQuorum, whyNotRaised }) {
  const { id, members, problem, version, alarms } = status;
  setText("viewpoint", id ? `as member ${id} sees it` : "a member that is not added yet");
  if (stuck) showSummary("This member is stuck.", stuck, "alarm");
  else summarize(status, noQuorum);
  document.body.classList.toggle("stale", stuck !== "");
  showRing(members);
  update(byId("members"), members.map(memberRow));
  setText("version", id ? `Version ${version} is in force. ${whyNotRaised}` : "");
  const own = alarms.map((each) => each.message).filter((message) => message !== problem);
  const others = members.filter((each) => each.problem && each.problem !== problem)
    .map((each) => `Member ${each.id} says: ${each.problem}`);
  update(byId("problems"), [...own, ...others].map((text) => el("li", {}, text)));
  update(byId("log"), log.slice(-maxLogLines).reverse().map(logRow));
}

/** @param {?Date} lastAnswer */
function showNoAnswer(lastAnswer) {
  const age = lastAnswer ? `The page shows what it said at ${timeOf(lastAnswer)}. ` : "";
  showSummary("This member does not answer.", `${age}Try the page of another member.`, "alarm");
  document.body.classList.add("stale");
}

/** @returns {Promise<?Data>} */
async function fetchData() {
  try {
    const signal = AbortSignal.timeout(timeoutMilliseconds);
    const response = await fetch("page.json", { signal });
    return response.ok ? await response.json() : null;
  } catch {
    return null;
  }
}

/** @param {?Date} lastAnswer */
async function poll(lastAnswer) {
  const data = await fetchData();
  setTimeout(poll, pollMilliseconds, data ? new Date() : lastAnswer);
  if (data) show(data);
  else showNoAnswer(lastAnswer);
}

const dark = matchMedia("(prefers-color-scheme: dark)");
const followTheme = () =>
  document.documentElement.setAttribute("data-theme", dark.matches ? "dark" : "light");
dark.addEventListener("change", followTheme);
followTheme();
void poll(null);
