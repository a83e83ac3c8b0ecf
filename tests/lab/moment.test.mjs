// A moment has a place within its time, a message is told from its equal, a click is one step, and
// the page judges a lesson as the program does.
import assert from "node:assert/strict";
import { test } from "node:test";
import { drawn, open, position } from "../page/support.mjs";
import { choose, done, server, textOf } from "./acting.mjs";
import { handIn, lessonOf, make, nowOf } from "./learner.mjs";
import { choose as chooseRun, hand, says, writeLab } from "./page.mjs";
import { visit } from "./visitor.mjs";
import { append } from "./writing.mjs";

const file = await writeLab();
const caption = (page) => page.locator(".say .words > p").innerText();
const stateOf = (page, name) => server(page, name).getAttribute("aria-label");
const statusOf = (page) => lessonOf(page).locator("[role=status]").textContent();
const button = (page, name) => page.locator(".ring").getByRole("button", { name, exact: true });

async function stepUntil(page, key, holds) {
  for (let steps = 0; !await holds(); ++steps) {
    assert.ok(steps < 60, "the moment is found");
    await page.keyboard.press(key);
    await drawn(page);
  }
}

/** Free play of five servers, paused at the first caption that matches. */
async function freePlayAt(words, look) {
  const page = await open(file, look);
  await chooseRun(page, "Free play: 5 servers");
  await page.keyboard.press("Home");
  await drawn(page);
  await stepUntil(page, "ArrowRight", async () => words.test(await caption(page)));
  return page;
}

async function crashAndStepBack() {
  const page = await freePlayAt(/becomes leader/);
  await choose(page, "A", "Crash");
  await done(page, "A crashes");
  await stepUntil(page, "ArrowLeft", async () => /leader/.test(await stateOf(page, "A")));
  return page;
}

test("a click before another one of the same time begins a branch", async () => {
  const page = await crashAndStepBack();
  await choose(page, "B", "Crash");
  await done(page, "B crashes");
  assert.match(await stateOf(page, "A"), /leader/);
  assert.match(await stateOf(page, "B"), /down/);
  await page.getByRole("button", { name: "1 branch" }).waitFor();
  await page.close();
});

test("a request before the crash of the same time reaches the leader", async () => {
  const page = await crashAndStepBack();
  await button(page, "Request").click();
  await done(page, "a client sends SetX=1 to A");
  await page.keyboard.press("End");
  await page.waitForFunction(() => document.querySelector(".now").textContent === "60000 ms");
  assert.match(await stateOf(page, "B"), /committed to 1/);
  await page.close();
});

test("a link opens at its time, also between two facts", async () => {
  const page = await open(file, { hash: "#lesson=1" });
  const { x, y, width, height } = await page.getByRole("slider").boundingBox();
  await page.mouse.click(x + width * 0.377, y + height - 2);
  const [place, time] = [await position(page), await nowOf(page)];
  await page.getByRole("button", { name: "Copy link" }).click();
  const other = await open(file, { hash: new URL(page.url()).hash });
  assert.deepEqual([await position(other), await nowOf(other)], [place, time]);
  await other.close();
  await page.close();
});

test("a lesson is neither missed nor solved before the clock gets there", async () => {
  const page = await open(file, { hash: "#lesson=19", reducedMotion: "reduce" });
  await make(page, ["S1: Crash"]);
  assert.equal(await statusOf(page), "");
  await make(page, ["S5: Restart"]);
  assert.equal(await statusOf(page), "Watch what follows.");
  await page.keyboard.press("End");
  await lessonOf(page).getByText(/^Solved at/).waitFor();
  await page.close();
});

test("Drop changes the message that was held, and not its repeat", async () => {
  const page = await freePlayAt(/asks B, C, D and E for their votes/);
  const does = await visit(page);
  const messages = async () => (await does.look()).messages;
  const act = async (number, item) => {
    await does.menu("message", number);
    assert.equal(await does.click(item), "");
  };
  assert.equal((await messages()).length, 4, "the caption's messages are there");
  for (const number of [0, 1, 2, 3]) await act(number, "Hold for a second");
  await stepUntil(page, "Shift+ArrowRight", async () => (await messages()).length > 4);
  await does.endEvent();
  const [repeat, held, ...others] = await messages();
  assert.match(repeat, /^A>B [12]\d\.\d ms$/);
  assert.equal(held, "A>B 950.0 ms");
  await act(1, "Drop");
  assert.deepEqual(await messages(), [repeat, ...others]);
  await page.close();
});

test("healing one link of a partition is one step, and Heal heals the rest", async () => {
  const page = await freePlayAt(/becomes leader/);
  await make(page, ["mark A", "mark B", "key x", "A – E: Heal"]);
  assert.equal(await caption(page), "The link between A and E works again.");
  assert.equal(await page.locator("line.link.down").count(), 5);
  assert.doesNotMatch(await textOf(page), /heal: all|cut:/);
  await button(page, "Heal").click();
  await done(page, "all links work");
  assert.equal(await page.locator("line.link.down").count(), 0);
  await page.close();
});

test("the page and the teacher's check give one verdict", async () => {
  const page = await open(file, { hash: "#lesson=11" });
  await make(page, ["key r"]);
  await lessonOf(page).getByText(/^Solved at/).waitFor();
  await make(page, ["S1: Crash", "S1: Restart"]);
  assert.match(await statusOf(page), /^Solved at/);
  assert.match(await handIn(page), /^yes /m);
  await page.close();
});

test("a lesson with an easier goal does not count for the course", async () => {
  const page = await open(file, { hash: "#lesson=1" });
  const text = await textOf(page);
  await page.getByRole("textbox", { name: "Text of the scenario" })
    .fill(text.replace(/^ {2}goal: .*/m, "  goal: there is a leader"));
  await done(page, "text edited");
  await page.getByRole("slider").press("End");
  await lessonOf(page).getByText(/the goal is not the lesson's/).waitFor();
  assert.match(await handIn(page), /^no /m);
  await page.close();
});

test("a lesson offers no second direction if it forbids whole cuts", async () => {
  const page = await open(file, { hash: "#lesson=14" });
  await lessonOf(page).getByRole("button", { name: "Try again" }).waitFor();
  await make(page, ["A – B: Cut B → A"]);
  await page.getByRole("button", { name: "Link A – B" }).press("Enter");
  assert.deepEqual(await page.getByRole("menuitem").allTextContents(), ["HealH"]);
  await page.close();
});

test("on a phone, Cut waits for a line, whichever server was tapped", async () => {
  const phone = { viewport: { width: 390, height: 844 }, hasTouch: true };
  const page = await freePlayAt(/becomes leader/, phone);
  await server(page, "B").tap();
  await button(page, "Cut").tap();
  await says(page, "Draw a line");
  assert.equal(await page.locator("line.link.down").count(), 0);
  await page.close();
});

test("after typing, a click in the past still begins a branch", async () => {
  const page = await freePlayAt(/becomes leader/);
  await make(page, ["A: Crash"]);
  await append(page, "# mine\n");
  await done(page, "text edited");
  await page.getByRole("slider").press("Home");
  await choose(page, "B", "Crash");
  await done(page, "B crashes");
  const text = await textOf(page);
  assert.match(text, /crash: B\n# mine\n$/);
  assert.doesNotMatch(text, /crash: A/);
  await page.getByRole("button", { name: "1 branch" }).waitFor();
  await page.close();
});

test("Try again leaves a teacher's lesson as it was typed", async () => {
  const lesson = `title: Mine
first election timeout: {A: 10 ms}
steps:
  - at: 30 ms
    propose: SetX=1
  - after: 500 ms
    crash: A
task: {text: Elect C., goal: C is leader, opens: 400 ms}
until: 1 s
`;
  const page = await open(file);
  await hand(page, "mine.yaml", lesson);
  await lessonOf(page).waitFor();
  await make(page, ["B: Crash"]);
  assert.match(await append(page, "# mine\n"), /meanwhile: on[^]*after: 500 ms[^]*until: 1400 ms/);
  await lessonOf(page).getByRole("button", { name: "Try again" }).click();
  await done(page, "Try again");
  assert.equal(await textOf(page), `${lesson}# mine\n`);
  await page.close();
});

test("two quick requests are two commands, in their order", async () => {
  const page = await freePlayAt(/becomes leader/);
  await button(page, "Request").evaluate((it) => [it.click(), it.click()]);
  await done(page, "SetX=2");
  assert.match(await textOf(page), /SetX=1\n[^]*SetX=2\n/);
  await page.close();
});
