// The lab in a browser: it plays scenarios itself, from disk and without a network.
import assert from "node:assert/strict";
import { readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { drawn, folder, open, position } from "../page/support.mjs";
import { writeLab } from "./page.mjs";

test("a lab begins with the given scenario, and has all that ship", async () => {
  const page = await open(await writeLab("challenge/3-leader-failure"));
  const menu = page.getByRole("combobox", { name: "Run" });
  assert.equal(await menu.locator("option:checked").innerText(),
    "A partition cuts the leader off: only the majority commits");
  assert.ok((await menu.locator("option").count()) > 100);
  await menu.selectOption("One stable leader");
  await page.getByRole("heading", { name: "One stable leader" }).waitFor();
  await page.keyboard.press("End");
  const { fact, facts } = await position(page);
  assert.equal(fact, facts);
  await page.close();
});

test("the file is small enough to send", async () => {
  const { size } = statSync(await writeLab());
  assert.ok(size < 1_500_000, `${size} bytes`);
});

test("the file carries the license and the notices as text", async () => {
  const text = readFileSync(await writeLab(), "utf8");
  for (const name of ["LICENSE", "NOTICE"]) {
    assert.ok(text.includes(readFileSync(new URL(`../../${name}`, import.meta.url), "utf8")), name);
  }
});

test("the page says that its file is damaged", async () => {
  const text = readFileSync(await writeLab(), "utf8");
  for (const id of ["style", "page", "worker", "core", "scenarios"]) {
    const damaged = join(folder, `damaged-${id}.html`);
    writeFileSync(damaged, text.replace(new RegExp(`(id="${id}">[^<]{99})[^<]*`), "$1"));
    const page = await open(damaged);
    await page.getByText("This file is damaged").waitFor();
    page.errors.length = 0;
    await page.close();
  }
});

test("a long run continues while the page shows its beginning", async () => {
  const scenario = join(folder, "long.yaml");
  writeFileSync(scenario, "title: Long\nsteps:\n  - when: there is a leader\nuntil: 60 s\n");
  const page = await open(await writeLab(scenario));
  const { fact } = await position(page);
  // The page shows 5,000 facts at first.
  await page.waitForFunction(() => {
    const words = document.querySelector("[role=slider]")?.getAttribute("aria-valuetext");
    return Number(/of (\d+)/.exec(words)?.[1]) > 12_000;
  });
  assert.equal((await position(page)).fact, fact);
  await page.close();
});

test("the policy lets the page only start its worker and compile its core", async () => {
  const page = await open(await writeLab());
  const policy = await page.locator("meta[http-equiv=Content-Security-Policy]")
    .getAttribute("content");
  assert.equal(policy.replace(/'sha256-[^' ]+'/g, "HASH"), "default-src 'none'; " +
    "script-src HASH HASH 'wasm-unsafe-eval'; worker-src blob:; style-src HASH; " +
    "img-src data: blob:");
  await page.close();
});

test("titles, notes and commands of a stranger's scenario are text", async () => {
  const wild = "</script><img src=x onerror=alert(1)><svg onload=alert(1)>";
  const scenario = join(folder, "wild.yaml");
  const text = JSON.stringify(wild);
  writeFileSync(scenario, `title: ${text}\nabout: ${text}\nservers: [constructor, toString]\n` +
    `steps:\n  - when: there is a leader\n    note: ${text}\n    propose: ${text}\n`);
  const page = await open(await writeLab(scenario));
  for (const key of ["ArrowRight", "End", "w", "e"]) await page.keyboard.press(key);
  await drawn(page);
  assert.equal(await page.locator("body img, body svg[onload]").count(), 0);
  await page.close();
});
