// The lab's worker without a browser: messages go in and come out as they do there.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import vm from "node:vm";

const script = readFileSync(join(process.env.LAB, "worker.js"), "utf8");
const core = new Uint8Array(readFileSync(join(process.env.LAB, "core.wasm"))).buffer;

/** Starts a worker. Returns a function that sends a request and gives the text of its reply. */
export function worker() {
  const waiting = new Map();
  let hear = null;
  const scope = vm.createContext({
    ArrayBuffer, TextDecoder, TextEncoder, WebAssembly, console,
    addEventListener: (_, listener) => { hear = listener; },
    postMessage: ({ id, text, error }) => {
      const { done, fail } = waiting.get(id);
      waiting.delete(id);
      if (text === undefined) fail(new Error(error));
      else done(text);
    },
  });
  vm.runInContext(script, scope);
  hear({ data: core });
  let count = 0;
  return (request) => new Promise((done, fail) => {
    const id = ++count;
    waiting.set(id, { done, fail });
    hear({ data: { ...request, id } });
  });
}

/** A list of mistakes as in mistakes_test.txt. */
export const told = (list, kind = "") =>
  list.map(({ line, column, message }) => `-> ${line}:${column}: ${kind}${message}\n`).join("");
