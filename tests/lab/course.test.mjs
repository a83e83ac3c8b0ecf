// Each lesson opens at its scene and can be solved by clicks; a wrong solution does not count.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { drawn, open } from "../page/support.mjs";
import { done, server, textOf } from "./acting.mjs";
import { handIn, lessonOf, make, nowOf, openLesson } from "./learner.mjs";
import { hand, says, writeLab } from "./page.mjs";
import { solutions } from "./solutions.mjs";

const file = await writeLab();
const fast = (page) => page.getByLabel("Speed").selectOption("1: a second shows 1 s");
const solved = (page) => lessonOf(page).getByText(/^Solved at/);
// The wrong solutions of the other lessons leave a way open until the run ends.
const deadEnds = new Set([4, 11, 12, 17, 18, 19]);

for (const [place, [name, { right, wrong }]] of Object.entries(solutions).entries()) {
  test(`${name} refuses a wrong solution, and explains a right one`, async () => {
    const scenario = readFileSync(`scenarios/${name}.yaml`, "utf8");
    const opens = Number(/^ +opens: ([\d.]+) ms/m.exec(scenario)[1]);
    const page = await open(file);
    const lesson = lessonOf(page);
    await openLesson(page, place + 1);
    assert.equal(await nowOf(page), opens);
    assert.equal(await page.getByRole("alert").count(), 0);

    await make(page, wrong);
    await page.getByRole("slider").press("End");
    await lesson.getByText(deadEnds.has(place + 1) ? /^Too late/ : "task is not solved").waitFor();
    assert.match(await handIn(page), /^no .* do not reach the lesson's goal$/m);
    await lesson.getByRole("button", { name: "Try again" }).click();
    await done(page, "Try again");
    assert.equal(await nowOf(page), opens);

    await fast(page);
    await make(page, right);
    await solved(page).waitFor();
    await lesson.getByRole("heading", { name: "What happened" }).waitFor();
    await page.getByRole("button", { name: "Play", exact: true }).waitFor();
    assert.equal(await solved(page).innerText(), `Solved at ${await nowOf(page)} ms.`);
    // Only a Raft without a rule violates a property.
    assert.equal(await page.getByRole("alert").isVisible(), /^# Mutant: /m.test(scenario));
    await lesson.getByRole("button", { name: `Lesson ${place + 1}, solved` }).waitFor();
    const time = await nowOf(page);
    assert.equal(parseFloat(/^yes .* at (\S+) ms$/m.exec(await handIn(page))?.[1]), time);
    await page.close();
  });
}

test("the first lesson says that servers can be clicked, while its hint is closed", async () => {
  const page = await open(file);
  await openLesson(page, 1);
  assert.match(await lessonOf(page).locator(".job").innerText(), /Click a server/);
  assert.ok(await lessonOf(page).locator("details p").isHidden());
  await page.close();
});

test("the last lesson opens calmly, and raises the alarm when SetX=2 is lost", async () => {
  const page = await open(file);
  await openLesson(page, 19);
  await page.getByRole("button", { name: "All properties hold" }).click();
  const properties = page.getByRole("dialog", { name: "List of properties" });
  assert.doesNotMatch(await properties.innerText(), /Conformance|Invariant/, "these do not hold");
  await page.keyboard.press("Escape");
  assert.doesNotMatch(await page.locator("body").innerText(), /violated|raft\.tla/);
  assert.match(await page.locator(".say").innerText(), /the last is older than its current term 4/);
  await fast(page);
  await make(page, ["S1: Crash", "S5: Restart"]);
  await solved(page).waitFor();
  assert.match(await page.getByRole("alert").innerText(), /LeaderCompleteness is violated/);
  await page.close();
});

test("the lab and the check accept the last lesson from the moment of its commit", async () => {
  const page = await open(file, { hash: "#lesson=19" });
  while (await nowOf(page) > 16) {
    await page.keyboard.press("Shift+ArrowLeft");
    await drawn(page);
  }
  await fast(page);
  await make(page, ["S1: Crash", "S5: Restart"]);
  await solved(page).waitFor();
  assert.match(await handIn(page), /^yes .* before the lesson opens$/m);
  await page.close();
});

test("the course ends with the commands of the grader and of the cluster", async () => {
  const page = await open(file, { viewport: { width: 1280, height: 720 } });
  const onward = page.getByRole("group", { name: "After the course" });
  const commands = ["./raftlab grade --new python", "./raftlab grade -- python3 my_raft.py",
    "./raftlab cluster"];
  await page.evaluate((paths) => localStorage.setItem("raftlab-solved", JSON.stringify(paths)),
    Object.keys(solutions).slice(0, -1));
  await page.reload();
  await page.getByRole("button", { name: "Continue with lesson 19" }).waitFor();
  assert.equal(await onward.count(), 0);
  await openLesson(page, 19);
  assert.equal(await onward.count(), 0);
  await fast(page);
  await make(page, ["S1: Crash", "S5: Restart"]);
  await solved(page).waitFor();
  assert.deepEqual(await onward.locator("code").allInnerTexts(), commands);
  assert.match(await onward.innerText(), /release: bin\/raftlab/);
  assert.ok(await page.locator(".les .in").evaluate((its) => its.scrollHeight <= its.clientHeight),
    "all commands are in sight");
  await page.getByRole("button", { name: /^Raftlab/ }).click();
  await page.getByRole("heading", { name: "See how servers agree" }).waitFor();
  assert.deepEqual(await onward.locator("code").allInnerTexts(), commands);
  await page.close();
});

test("a task is solved when the learner sees the result, not at the click", async () => {
  const page = await open(file);
  await page.getByRole("button", { name: "Start the course" }).click();
  const lesson = lessonOf(page);
  await lesson.getByText("Show me a way").click();
  await page.getByLabel("Speed").selectOption({ index: 0 });
  await make(page, ["A: Crash"]);
  await page.getByRole("button", { name: "Pause", exact: true }).click();
  await lesson.getByText("Watch what follows.").waitFor();
  assert.equal(await solved(page).count(), 0);
  assert.ok(await lesson.locator("details p").isVisible(), "the hint stays open");
  for (const told = []; await solved(page).count() === 0;) {
    assert.ok(told.length < 8, `a few sentences lead to the result, not ${told.join(" | ")}`);
    await page.keyboard.press("ArrowRight");
    await drawn(page);
    told.push(await page.locator(".say .words > p").innerText());
  }
  await lesson.getByRole("button", { name: "Next lesson" }).click();
  await lesson.getByText("Lesson 2 of").waitFor();
  await page.getByRole("button", { name: /^Raftlab/ }).click();
  await page.reload();
  await page.getByRole("button", { name: "Continue with lesson 2" }).waitFor();
  await page.getByRole("button", { name: "All lessons" }).click();
  await page.getByRole("dialog").getByRole("button", { name: /^1\. .*solved$/ }).waitFor();
  await page.close();
});

test("the first lesson shows ring and logs, and a button adds the rest", async () => {
  const page = await open(file);
  await openLesson(page, 1);
  const shown = async () => (await Promise.all(["Ring", "Logs panel", "Queues", "Details"].map(
    async (name) => await page.getByRole("region", { name }).isVisible() && name))).filter(Boolean);
  assert.deepEqual(await shown(), ["Ring", "Logs panel"]);
  await page.getByRole("button", { name: "Details" }).click();
  await make(page, ["B: Crash"]);
  assert.deepEqual(await shown(), ["Ring", "Logs panel", "Queues", "Details"]);
  await page.close();
});

test("a lesson offers only the actions that it allows, and counts no others", async () => {
  const page = await open(file);
  await openLesson(page, 14);
  await server(page, "A").press("c");
  await says(page, "does not allow that");
  const text = await textOf(page);
  await page.getByRole("textbox", { name: "Text of the scenario" })
    .fill(text.replace("\nsteps:\n", "\nsteps:\n  - at: 40 ms\n    crash: A\n")
      .replace("SetX=1", "{command: SetX=1, to: B}"));
  await lessonOf(page).getByText(/does not allow “crash”/).waitFor();
  await page.close();
});

test("a task that is deleted from the text leaves the screen", async () => {
  const page = await open(file);
  await openLesson(page, 1);
  await textOf(page);
  await page.getByRole("textbox", { name: "Text of the scenario" }).fill("servers: 5\n");
  await server(page, "E").waitFor();
  assert.equal(await lessonOf(page).count(), 0);
  await page.close();
});

const remark = `title: Mine
first election timeout: {A: 10 ms}
steps:
  - at: 20 ms
    propose: {command: SetX=1, to: A}
never:
  # Task: Elect another server.
  # Hint: Crash A.
  - B or C is leader
`;

test("a task that is a remark can be solved, and its expectation is not told", async () => {
  const page = await open(file);
  await hand(page, "mine.yaml", remark);
  await lessonOf(page).getByText("Elect another server.").waitFor();
  await fast(page);
  await make(page, ["A: Crash"]);
  await solved(page).waitFor();
  assert.match(await page.locator(".say").innerText(), /leader/);
  assert.doesNotMatch(await page.locator("main").innerText(), /expected/i);
  await page.close();
});

test("a click that makes the task's condition impossible leaves the task", async () => {
  const page = await open(file);
  await hand(page, "mine.yaml", remark.replace("B or C is leader", "SetX=1 is applied twice"));
  await lessonOf(page).waitFor();
  await make(page, ["A: Crash"]);
  assert.match(await textOf(page), /^ {2}- SetX=1 is applied twice$/m);
  await lessonOf(page).getByText("Elect another server.").waitFor();
  assert.equal(await solved(page).count(), 0);
  await page.close();
});

test("lessons that a lab of version 0.1 remembers stay solved", async () => {
  const page = await open(file);
  await page.evaluate(() =>
    localStorage.setItem("raftlab-solved", '["challenge/1-basic-election"]'));
  await page.reload();
  await page.getByRole("button", { name: "Continue with lesson 2" }).waitFor();
  await page.close();
});
