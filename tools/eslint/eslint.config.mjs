// The recommended rules of ESLint and typescript-eslint, and the globals of each group of files.
// Patterns begin at the root of the checkout, where tools/lint_js.py runs ESLint.
import { createRequire } from "node:module";

// The packages are in the build folder, where `import` does not look.
const load = createRequire(new URL("../../build/eslint/", import.meta.url));
const globals = load("globals");

// For the functions that a test hands to the browser. With all its globals, a forgotten variable
// such as `name` or `status` would pass.
const ofTheTestedPage = Object.fromEntries([
  "addEventListener", "ClipboardEvent", "DataTransfer", "document", "getComputedStyle", "history",
  "KeyboardEvent", "location", "requestAnimationFrame", "scrollTo", "window", "Worker",
].map((name) => [name, "readonly"]));

export default [
  { ignores: ["tests/released/"] },

  load("@eslint/js").configs.recommended,
  ...load("typescript-eslint").configs.recommended.map((each) => ({ ...each, files: ["**/*.ts"] })),

  {
    files: ["src/**/*.{js,ts}"],
    ignores: ["src/laboratory/lab/ui/**"],
    languageOptions: { globals: globals.browser },
  },
  { files: ["src/laboratory/lab/ui/**/*.{js,ts}"], languageOptions: { globals: globals.worker } },
  { files: ["**/*.mjs"], languageOptions: { globals: globals.nodeBuiltin } },
  {
    files: ["tests/{lab,page}/**/*.mjs", "bench/page.mjs"],
    languageOptions: { globals: ofTheTestedPage },
  },
  {
    files: ["**/*.js"],
    ignores: ["src/**"],
    languageOptions: { sourceType: "commonjs", globals: globals.node },
  },
  // A test appends this file to the skeleton of grading/javascript/.
  {
    files: ["tests/**/filled.js"],
    languageOptions: { globals: { MyRaft: "readonly", READY: "readonly" } },
  },
];
