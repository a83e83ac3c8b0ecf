// What release 0.1.0 wrote still opens. Its program wrote replay.html, and its pages gave the links
// and saved the other files. Nobody edits them: if one no longer opens, the lab needs the change.
// The tests say nothing about the run, because a later core may play the same seed differently.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { test } from "node:test";
import { factOf, open } from "../page/support.mjs";
import { textOf } from "./acting.mjs";
import { hand, says, writeLab } from "./page.mjs";

const released = "tests/released/0.1.0-pages";
const stored = (name) => readFileSync(resolve(released, name));
const linkIn = (name) => stored(name).toString().trim();

const lab = await writeLab();
const title = "Kept from 0.1.0";
const seed = "18446744073709551557";

const showsTitle = (page) => page.getByRole("heading", { name: title, exact: true }).waitFor();
const showsSeed = (page) => page.getByText(`seed ${seed}`, { exact: true }).waitFor();

async function showsScenario(page, first = `seed: ${seed}\n`) {
  await showsTitle(page);
  assert.equal(await textOf(page), first + stored("kept.yaml"));
}

async function showsMoment(page, { fact, server }) {
  assert.equal(await factOf(page), fact);
  assert.equal(await page.getByRole("tab", { selected: true }).innerText(), "Servers");
  // A new link names the chosen server.
  await page.evaluate(() => history.replaceState(null, "", location.pathname));
  await page.getByRole("button", { name: "Copy link" }).click();
  await page.waitForFunction(() => location.hash !== "");
  const fields = new URLSearchParams(await page.evaluate(() => location.hash.slice(1)));
  assert.equal(Number(fields.get("server")), server);
}

test("the stored files are those that the release wrote", () => {
  const sumOf = (name) => createHash("sha256").update(stored(name)).digest("hex");
  const names = readdirSync(released).filter((name) => name !== "SHA256SUMS");
  assert.deepEqual(names.map((name) => `${sumOf(name)}  ${name}`).sort(),
    stored("SHA256SUMS").toString().trim().split("\n").sort());
});

test("the replay's page opens at the moment of its link", async () => {
  const page = await open(resolve(released, "replay.html"), { hash: linkIn("replay-link.txt") });
  await showsTitle(page);
  await showsSeed(page);
  await showsMoment(page, { fact: 9, server: 3 });
  await page.close();
});

for (const [name, moment] of [
  ["lab-link.txt", { fact: 12, server: 2 }],
  ["take-over-link.txt", { fact: 9, server: 3 }],
]) {
  test(`the lab opens ${name} with its text, its seed and its moment`, async () => {
    const page = await open(lab, { hash: linkIn(name) });
    await showsSeed(page);
    await showsMoment(page, moment);
    await showsScenario(page);
    await page.close();
  });
}

test("the lab runs the replay again with its text and its seed, and compares", async () => {
  const page = await open(lab);
  await hand(page, "replay.html", stored("replay.html"));
  await says(page, "the run of the replay");
  await showsSeed(page);
  await showsScenario(page);
  await page.close();
});

test("the lab opens the saved scenario", async () => {
  const page = await open(lab);
  await hand(page, "kept.yaml", stored("kept.yaml"));
  await showsScenario(page, "");
  await page.close();
});

test("the lab refuses the exports for other programs, as the release did", async () => {
  const page = await open(lab, { hash: linkIn("lab-link.txt") });
  for (const name of ["kept.jsonl", "kept.log", "kept.mmd", "kept.png", "kept.svg"]) {
    await hand(page, name, stored(name));
    await says(page, name);
    await showsSeed(page);
  }
  await showsScenario(page);
  await page.close();
});
