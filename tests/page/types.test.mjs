// The types of the page and of the lab fit. src/laboratory/page/ui/tsconfig.json has the flags.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, globSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { test } from "node:test";
import { folder } from "./support.mjs";

// The page's project with the editor's packages, which a build without the lab lacks.
function pageProject() {
  cpSync("src/laboratory/lab/codemirror", folder, { recursive: true });
  execFileSync("npm", ["ci", "--ignore-scripts", "--prefer-offline", "--no-audit", "--no-fund"],
    { cwd: folder });
  writeFileSync(join(folder, "tsconfig.json"), JSON.stringify({
    extends: resolve("src/laboratory/page/ui/tsconfig.json"),
    compilerOptions: { paths: { "*": ["./node_modules/*"] } },
  }));
  return folder;
}

test("tsc finds no mistake", () => {
  const tsc = join(process.env.PACKAGES, "node_modules", "typescript", "bin", "tsc");
  for (const project of [pageProject(), "src/laboratory/lab/ui"]) {
    const { status, stdout, stderr } = spawnSync(process.execPath,
      [tsc, "--project", project], { encoding: "utf8" });
    assert.equal(status, 0, stdout + stderr);
  }
});

test("every kind of fact that the page names is in the schema", () => {
  const schema = JSON.stringify(JSON.parse(readFileSync("docs/trace.schema.json", "utf8")));
  const known = new Set([...schema.matchAll(/"kind":\{"const":"(\w+)"/g)].map((found) => found[1]));
  const folder = "src/laboratory/page/ui";
  const named = globSync(`${folder}/**/*.ts`).flatMap((file) => {
    const source = readFileSync(file, "utf8");
    return [...source.matchAll(/fact\.kind [!=]== "(\w+)"/g)].map((found) => found[1]);
  });
  assert.ok(named.length > 0, `found ${named.length}`);
  assert.deepEqual(named.filter((kind) => !known.has(kind)), []);
});
