// Runs the core outside of the page's thread, so that the page never stops. The first message is
// the module. Each later one is a request with one reply, for page/ui/data/core.ts.
import { eventsOf } from "./events";
import { Core } from "./module";
import { type Step, write } from "./steps";

interface File {
  path: string;
  text: string;
}

type Request = { id: number } & (
  | { what: "load" | "judge"; file: File }
  | { what: "spot"; place: number; time: number }
  | { what: "run"; facts: number }
  | { what: "why"; place: number; condition: string }
  | { what: "futures"; time: number; property: string; first: number; count: number }
  | { what: "future"; time: number; future: number }
  | { what: "measure"; runs: number }
  | { what: "measured"; measure: number; value: number | null }
  | { what: "print" }
  | { what: "write"; text: string; step: Step });

let module: Promise<WebAssembly.Module> | null = null;
let core: Promise<Core> | null = null;

function answer(it: Core, request: Request): string {
  switch (request.what) {
    case "load": case "judge": {
      const { path, text } = request.file;
      return it.callWith(request.what, [path, text, ...eventsOf(text).flat()]);
    }
    case "spot": return it.callWith("spot", [request.place, request.time]);
    case "run": return it.call("run", request.facts);
    case "why": return it.callWith("why", [request.place, request.condition]);
    case "futures": {
      const { time, property, first, count } = request;
      return it.callWith("futures", [time, property, first, count]);
    }
    case "future": return it.callWith("future", [request.time, request.future]);
    case "measure": return it.call("measure", request.runs);
    case "measured": return it.callWith("measured", [request.measure, request.value ?? ""]);
    case "print": return it.call("print");
    case "write": return JSON.stringify(write(request.text, request.step));
  }
}

addEventListener("message", async ({ data }: MessageEvent<ArrayBuffer | Request>) => {
  if (data instanceof ArrayBuffer) {
    module = WebAssembly.compile(data);
    core = module.then(Core.start);
    return;
  }
  const { id } = data;
  try {
    // JSON as text, because copying it costs less than copying its objects.
    postMessage({ id, text: answer(await core!, data) });
  } catch (error) {
    // The state of the core is unknown, so a new one starts.
    core = module!.then(Core.start);
    postMessage({ id, error: error instanceof Error ? error.message : String(error) });
  }
});
