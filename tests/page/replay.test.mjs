// The page shows the same servers as the program, at any place and from any side.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { folder, sampled, scaled, shuffled } from "./support.mjs";

const bundle = join(folder, "replay.mjs");
execFileSync("esbuild", [
  "src/laboratory/page/ui/data/replay.ts", "--bundle", "--format=esm", "--log-level=warning",
  `--outfile=${bundle}`,
]);
const { Replay } = await import(pathToFileURL(bundle));
const most = { maxBuffer: 1 << 30, encoding: "utf8" };

// As plain objects, with an empty log or machine where there is none.
const plain = (server) => {
  const { timerSet, ...state } = JSON.parse(JSON.stringify(server));
  return { log: {}, machine: {}, ...state };
};

test("forwards, backwards and by jumps at fifty places of each of twenty runs", () => {
  let compared = 0;
  for (const [i, scenario] of sampled(scaled(20)).entries()) {
    const seed = i + 1;
    const { run, states } = JSON.parse(execFileSync(process.env.STATES,
      [`scenarios/${scenario}.yaml`, String(seed), "50"], most));
    const replay = new Replay(run);
    const places = Object.keys(states).map(Number);
    const ways = {
      forwards: places, backwards: [...places].reverse(), "by a jump": shuffled(places, seed),
    };
    for (const [way, order] of Object.entries(ways)) {
      for (const place of order) {
        replay.seek(place);
        assert.deepEqual(replay.servers.map(plain), states[place].map(plain),
          `${scenario}, seed ${seed}, after fact ${place}, ${way}`);
        ++compared;
      }
    }
  }
  console.log(`${compared} states compared`);
});
