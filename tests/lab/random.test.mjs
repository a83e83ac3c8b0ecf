// A person clicks, steps, rewinds, types, reloads and shares at random. After each move, the page
// agrees with the program, the past is the same, the move has its effect, and no text is lost.
//
// The seed chooses the moves, the scenario, the window and the browser. RAFTLAB_EFFORT=5000 gives
// 300 seeds, in about a quarter of an hour.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { after, describe, test } from "node:test";
import { pathToFileURL } from "node:url";
import { open, scaled } from "../page/support.mjs";
import { firefox } from "./firefox.mjs";
import { writeLab } from "./page.mjs";
import { clusterAfter, factsIn, factsOfRun, solvedAt } from "./terminal.mjs";
import { visit } from "./visitor.mjs";

const file = await writeLab();
const movesOfSeed = 8;
/** A run of the program has no faulty Raft, so the page's own facts stand in for it. */
const withMutant = 19;

/** The kind of fact that an item of a menu must cause at once. */
const effects = {
  Crash: "crashed", Restart: "started", Pause: "paused", Resume: "resumed",
  "Time out now": "electionTimedOut", Drop: "messageLost", Duplicate: "messageDuplicated",
  "Deliver now": "messageDelivered",
};

class Person {
  typed = [];
  diary = [];
  count = 0;

  constructor(seed, lesson, page, newPage) {
    Object.assign(this, { seed, lesson, page, newPage });
  }

  below(limit) {
    const hash = createHash("sha256").update(`${this.seed} ${this.count++}`);
    return hash.digest().readUInt32LE() % limit;
  }

  oneOf(values) {
    return values[this.below(values.length)];
  }

  async begin() {
    this.does = await visit(this.page);
    if (!this.lesson) await this.does.press("Home");
    await this.check();
    await this.does.press("ArrowRight", false, this.lesson ? 0 : this.below(12));
    await this.check();
  }

  async move() {
    const name = this.oneOf(["onServer", "onServer", "onServer", "onLink", "onMessage", "onMessage",
      "onButton", "step", "step", "stepBack", "stepBack", "jump", "undo", "type", "reload",
      "share"]);
    this.diary.push(name);
    await this[name]();
  }

  // Reads the page, and compares it with the program's run of the export.
  async check(isMenuOpen = false) {
    const seen = this.seen = await this.does.look();
    if (!isMenuOpen) await this.export();
    const [latest, next] = this.facts.slice(seen.place);
    assert.ok(latest.time <= seen.time && seen.time <= (next?.time ?? Infinity), "the clock");
    this.cluster = clusterAfter(this.facts.slice(0, seen.place + 1));
    // A server shows the result of a whole step.
    if (latest.step !== next?.step) agreesOnServers(seen, this.cluster);
    agreesOnNetwork(seen, this.cluster);
    if (this.lesson) agreesOnVerdict(seen, this.solved);
  }

  // Lets the program play the export: a lesson to its end, and free play beyond the present.
  async export() {
    const { does, lesson, seen } = this;
    const text = await does.exported("Scenario");
    for (const words of this.typed) assert.ok(text.includes(words), `“${words}” is lost`);
    if (text === this.text && seen.time < this.until) return;
    this.text = text;
    this.until = lesson ? Infinity : seen.time + 1e6;
    this.facts = lesson === withMutant ? factsIn(await does.exported("All facts as JSON lines"))
      : await factsOfRun(text, ...(lesson ? [] : ["--until", `${this.until}us`]));
    this.solved = lesson && await solvedAt(text);
  }

  // Returns the facts that the click has added at its moment. null: the page has refused.
  async click(name) {
    const { seen, facts } = this;
    this.diary.push(`${name} at ${seen.time} us, fact ${seen.place + 1}`);
    const refusal = await this.does.click(name);
    await this.check();
    if (refusal !== "") {
      assert.match(refusal, /^(There is no leader|The leader is paused|No link is cut)/);
      return null;
    }
    const past = facts.slice(0, seen.place + 1);
    // What a run checks at its end now happens later.
    const isCheck = ({ time, kind, property }) =>
      time === seen.time && (kind === "expected" || property);
    while (isCheck(past.at(-1))) past.pop();
    assert.deepEqual(this.facts.slice(0, past.length), past, "the past");
    assert.ok(this.seen.place >= past.length, "the page shows the action");
    const added = this.facts.slice(past.length, this.seen.place + 1);
    assert.equal(added[0].time, seen.time, "it acts at the time of the click");
    return added.filter(({ time }) => time === seen.time);
  }

  async endEvent() {
    await this.does.endEvent();
    await this.check();
  }

  // Returns the chosen item and the facts that it has added, or nothing.
  async choose(kind, number) {
    const items = await this.does.menu(kind, number);
    await this.check(true);  // the page has gone to the end of the event
    const item = this.oneOf(items.filter((each) => each !== "Next message"));
    if (!item) return {};
    const before = this.seen;
    const added = await this.click(item);
    if (item in effects) assert.ok(added.some(({ kind: its }) => its === effects[item]), item);
    return { item, added, before };
  }

  async onServer() {
    const names = [...this.cluster.servers.keys()];
    const number = this.below(names.length);
    const { item, added } = await this.choose("server", number);
    const name = names[number];
    const links = names.filter((each) => each !== name).flatMap((each) => waysOf(name, each));
    if (item === "Cut off") this.hasLinks(links, true);
    else if (item === "Connect again") this.hasLinks(links, false);
    else if (item in effects || item === "Client request") {
      assert.ok(added.some(({ server }) => server === name), `${item} concerns ${name}`);
    }
  }

  async onLink() {
    const pairs = pairsOf(this.cluster);
    const number = this.below(pairs.length);
    const before = this.cluster.down;
    const { item } = await this.choose("link", number);
    if (!item) return;
    const ways = item.includes("→") ? [item.slice(4).replace(" → ", ">")]
      : waysOf(...pairs[number]);
    this.hasLinks(ways, item !== "Heal");
    const changed = before.symmetricDifference(this.cluster.down);
    if (this.isStill) assert.ok(changed.isSubsetOf(new Set(ways)), "no other link changes");
  }

  hasLinks(ways, areDown) {
    if (!this.isStill) return;
    for (const way of ways) assert.equal(this.cluster.down.has(way), areDown, way);
  }

  /** A solution plays on by itself, and so the page may have left the moment of the click. */
  get isStill() {
    return !/Watch|Solved/.test(this.seen.verdict);
  }

  async onMessage() {
    if (!this.seen.messages?.length) return this.step();
    await this.endEvent();
    const number = this.below(this.seen.messages?.length || 1);
    const { item, before } = await this.choose("message", number);
    if (!item || !this.isStill || !this.seen.messages) return;
    const others = [...this.seen.messages];
    const [way] = before.messages[number].split(" ");
    for (const each of before.messages.toSpliced(number, item === "Duplicate" ? 0 : 1)) {
      assert.ok(others.includes(each), `${each} is not touched`);
      others.splice(others.indexOf(each), 1);
    }
    if (item === "Drop") assert.deepEqual(others, []);
    if (item === "Hold for a second") assert.deepEqual(others, [`${way} 1.00 s`]);
    if (item === "Duplicate") assert.deepEqual(others.map((each) => each.split(" ")[0]), [way]);
  }

  async onButton() {
    const name = this.oneOf(["Request", "Request", "Heal", "Try again"]);
    if (!await this.does.offers(name)) return;
    if (name === "Try again") {
      await this.does.click(name);
      await this.check();
      return assert.doesNotMatch(this.seen.verdict, /Watch|Solved/);
    }
    await this.endEvent();
    const added = await this.click(name);
    if (added && name === "Heal" && this.isStill) assert.equal(this.cluster.down.size, 0);
    if (added && name === "Request") assert.match(JSON.stringify(added), /SetX=\d+/);
  }

  async step(key = "ArrowRight") {
    await this.does.press(key, this.below(2) === 0, 1 + this.below(6));
    await this.check();
  }

  stepBack() {
    return this.step("ArrowLeft");
  }

  async jump() {
    if (this.lesson && this.below(4) === 0) await this.does.press("End");
    else {
      const { x, y, width, height } = await this.does.strip();
      const share = this.below(1000) / (this.lesson ? 1000 : 20_000);
      await this.page.mouse.click(x + 1 + share * (width - 2), y + height / 2);
    }
    await this.check();
  }

  async undo() {
    if (!await this.does.offers("Undo")) return;
    const { text } = this;
    await this.does.click("Undo");
    assert.notEqual(await this.does.exported("Scenario"), text);
    await this.does.click("Redo");
    await this.check();
    assert.equal(this.text, text);
  }

  // Types a line at the top: a remark, or a mistake that becomes one after a reload.
  async type() {
    const { seen } = this;
    const words = `note ${this.count}: [é`;
    const isWrong = this.below(2) === 0;
    this.typed.push(words);
    await this.write(`${isWrong ? "" : "# "}${words}`, "Enter");
    if (isWrong) {
      assert.ok((await this.does.exported("Scenario")).startsWith(words));
      await this.load();
      assert.ok((await this.does.exported("Scenario")).startsWith(words));
      await this.write("# ");
    }
    await this.does.changed();
    await this.check();
    if (!isWrong) assert.deepEqual(pictureOf(this.seen), pictureOf(seen));
  }

  async write(words, key) {
    const { keyboard } = this.page;
    await this.does.focusText();
    await this.does.expectChange();
    await keyboard.down("Control");
    await keyboard.press("Home");
    await keyboard.up("Control");
    await (keyboard.insertText ?? keyboard.type).call(keyboard, words);
    if (key) await keyboard.press(key);
    await this.does.leaveText();
  }

  async load() {
    await this.page.reload();
    this.does = await visit(this.page);
  }

  async reload() {
    const { text } = this;
    await this.load();
    await this.check();
    assert.equal(this.text, text);
  }

  async share() {
    const page = await this.newPage(new URL(await this.does.link()).hash);
    const does = await visit(page);
    assert.deepEqual(pictureOf(await does.look()), pictureOf(this.seen));
    assert.equal(await does.exported("Scenario"), this.text);
    await page.close();
  }
}

const pictureOf = (seen) => ({ ...seen, verdict: null });
const waysOf = (a, b) => [`${a}>${b}`, `${b}>${a}`];
const pairsOf = ({ servers }) =>
  [...servers.keys()].flatMap((a, i, all) => all.slice(i + 1).map((b) => [a, b]));

function agreesOnServers(seen, { servers }) {
  [...servers].forEach(([name, { role, term, isPaused }], i) => {
    const words = seen.servers[i].replace(/learner|not a member/, "follower");
    const wanted = role === "down" ? "down" : `${role}${isPaused ? ", paused" : ""}, term ${term},`;
    assert.ok(words.startsWith(`${name}, ${wanted}`), `“${words}” instead of ${wanted}`);
  });
}

function agreesOnNetwork(seen, cluster) {
  const counts = pairsOf(cluster)
    .map((pair) => waysOf(...pair).filter((way) => cluster.down.has(way)).length);
  assert.equal(seen.oneWay, counts.filter((count) => count === 1).length, "links cut one way");
  // A larger ring draws the links of one server.
  if (cluster.servers.size === seen.servers.length && seen.servers.length <= 5) {
    assert.deepEqual(seen.deadLinks, counts.map((count) => count === 2));
  }
  const ways = seen.messages?.map((each) => each.split(" ")[0]).sort();
  if (ways) assert.deepEqual(ways, cluster.messages);
}

function agreesOnVerdict({ verdict }, solved) {
  assert.equal(/^(Watch|Solved)/.test(verdict), solved !== null, `“${verdict}”, but ${solved}`);
  if (!verdict.startsWith("Solved")) return;
  const [, count, unit] = solved.split(" ");
  assert.equal(verdict, `Solved at ${Math.round(count * (unit === "s" ? 1e6 : 1e3)) / 1e3} ms.`);
}

let fox = null;
after(async () => (await fox)?.close());

async function inFirefox(hash, viewport) {
  const context = await (await (fox ??= firefox())).createBrowserContext();
  const page = await context.newPage();
  const errors = [];
  page.on("pageerror", (error) => errors.push(error.message));
  await page.setViewport(viewport);
  await page.goto(pathToFileURL(file) + hash);
  return Object.assign(page, { async close() {
    await context.close();
    assert.deepEqual(errors, []);
  } });
}

describe("random play", { concurrency: 3 }, () => {
  for (let seed = 1; seed <= scaled(6); ++seed) {
    // Each 24 seeds in a row have all lessons, and free play five times.
    const turn = (seed * 7) % 24;
    const lesson = turn >= 1 && turn <= 19 ? turn : null;
    const viewport = seed % 5 === 2 ? { width: 390, height: 844 } : { width: 1440, height: 900 };
    const isFirefox = seed % 11 === 0;
    const name = `seed ${seed}, ${lesson ? `lesson ${lesson}` : "free play"}, ${viewport.width} ` +
      `pixels${isFirefox ? ", Firefox" : ""}`;
    const newPage = (hash) =>
      (isFirefox ? inFirefox(hash, viewport) : open(file, { hash, viewport }));
    test(name, async (t) => {
      const page = await newPage(lesson ? `#lesson=${lesson}` : "");
      t.after(() => page.close());
      const person = new Person(seed, lesson, page, newPage);
      if (!lesson) await freePlay(page, person.oneOf([3, 5, 5, 7]));
      try {
        await person.begin();
        for (let move = 0; move < movesOfSeed; ++move) await person.move();
      } catch (error) {
        const [steps] = /\nsteps:\n( .*\n)*/.exec(person.text) ?? [""];
        t.diagnostic(`${person.diary.join("; ")}${steps}${error.stack}`);
        throw error;
      }
    });
  }
});

async function freePlay(page, servers) {
  await page.waitForSelector("header select");
  await page.evaluate((title) => {
    const menu = document.querySelector("header select");
    menu.selectedIndex = [...menu.options].findIndex(({ text }) => text === title);
    menu.dispatchEvent(new Event("change"));
  }, `Free play: ${servers} servers`);
}
