// Shared by the tests of the drawings: links to moments, and panels of a given size.
import { readFile } from "node:fs/promises";
import { gunzipSync } from "node:zlib";
import { drawn } from "./support.mjs";

/** The runs in a page's file. */
export async function runsIn(file) {
  const [, data] = /id="runs">([^<]*)/.exec(await readFile(file, "utf8"));
  return JSON.parse(gunzipSync(Buffer.from(data, "base64"))).runs;
}

/** Follows a link to the last fact that `fits`. `run` counts from 0. */
export async function goTo(page, runs, run, fits, more = "") {
  const fact = runs[run].facts.findLastIndex(fits) + 1;
  await page.evaluate((to) => { location.hash = to; }, `#run=${run + 1}&fact=${fact}${more}`);
  await drawn(page);
  await drawn(page);
}

export const until = (ms) => (fact) => fact.time <= ms * 1000;

/** Gives a panel this size, whatever the page's layout says. Without a height, that is free. */
export async function resize(page, panel, width, height) {
  await page.locator(panel).evaluate(({ style }, size) => Object.assign(style, size), {
    position: "fixed", top: "0", left: "0", zIndex: "9", minHeight: "0", maxHeight: "none",
    width: `${width}px`, height: height ? `${height}px` : "auto",
  });
  await drawn(page);
  await drawn(page);
}
