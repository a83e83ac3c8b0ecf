// The WebAssembly module, called with texts. lab/lab.h describes its functions.

type Name = "load" | "run" | "why" | "spot" | "judge" |
  "futures" | "future" | "measure" | "measured" | "print" | "broken";

/** All functions return a text. broken() has the failed assertion, if the core has stopped. */
type Exports = Record<Name, (count?: number) => number> & {
  memory: WebAssembly.Memory;
  _initialize(): void;
  /** The place for the arguments of the next call. */
  room(size: number): number;
};

/** Stands after each argument: UTF-8 never contains this byte. */
const end = 0xff;

export class Core {
  private constructor(private readonly exports: Exports) {}

  static async start(module: WebAssembly.Module): Promise<Core> {
    // The C library imports functions for files, but there are none.
    const badFile = 8;
    const wasi = Object.fromEntries(
      WebAssembly.Module.imports(module).map(({ name }) => [name, () => badFile]));
    const { exports } = await WebAssembly.instantiate(module, { wasi_snapshot_preview1: wasi });
    const core = new Core(exports as unknown as Exports);
    core.exports._initialize();
    return core;
  }

  /** Calls a function that takes one number, or nothing. */
  call(name: Name, count?: number): string {
    try {
      return this.read(this.exports[name](count));
    } catch (error) {  // the core stops when an assertion fails
      const why = this.read(this.exports.broken());
      throw why === "" ? error : new Error(why);
    }
  }

  /** Calls a function that takes texts and numbers. */
  callWith(name: Name, given: unknown[]): string {
    const encoder = new TextEncoder();
    const texts = given.map((each) => encoder.encode(String(each)));
    const size = texts.reduce((sum, { length }) => sum + length + 1, 0);
    let at = this.exports.room(size);
    const memory = new Uint8Array(this.exports.memory.buffer);
    for (const text of texts) {
      memory.set(text, at);
      at += text.length;
      memory[at++] = end;
    }
    return this.call(name);
  }

  // A text is two numbers: its address and its size in bytes.
  private read(text: number): string {
    const { buffer } = this.exports.memory;
    const [begin, size] = new Uint32Array(buffer, text, 2);
    return new TextDecoder().decode(new Uint8Array(buffer, begin, size));
  }
}
