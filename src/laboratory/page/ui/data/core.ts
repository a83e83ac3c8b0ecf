// The core in a worker: it reads scenarios, runs them and says why. lab/ui/worker.ts is the
// other end.
import type { When } from "./moment";
import { dataIn } from "./packed";
import type { Run } from "./run";

export interface File {
  /** Such as "challenge/1-basic-election". */
  path: string;
  text: string;
}

export type Titled = File & { title: string };

/** A run of a lab. `written` gives the person's text, which may be newer than the run. */
export type Edited = Run & { written?: () => string };

export interface Mistake {
  line: number;
  /** In bytes of UTF-8, from 1, as the terminal counts. */
  column: number;
  message: string;
}

export interface Checked {
  /** If there are any, the core keeps the previous run. */
  mistakes: Mistake[];
  warnings: Mistake[];
}

export interface Progress {
  over: boolean;
  /** The new facts. Its lists continue those of the previous part. */
  part: Run;
}

/** `wrong` says why the condition is invalid. */
export type Answer =
  | { condition: string; time: number; holds: boolean; verdict: string; answer: string[];
      understood: string }
  | { wrong: string };

/** The results of one measure (lab/measurement.h). */
export interface MeasuredCurve {
  name: string;
  /** "ms", or what is counted. Values are in thousandths of it. */
  unit: string;
  count: number;
  neverEnded: number;
  /** The highest value that ended. */
  most: number;
  /** At most so much took 1 % of them, 2 %, and so on, as far as they ended. */
  percentiles: number[];
}

export interface Measured {
  runs: number;
  /** Their seeds. */
  failed: number[];
  curves: MeasuredCurve[];
}

/** Where a step must stand to act at a moment; lab/ui/steps.ts says what the fields mean. */
export interface StepSpot {
  time: number;
  index: number;
  afterEvents?: number;
}

export interface Verdict {
  solved: number | null;
  objection: string;
}

export interface Written {
  text: string;
  line: number;
  lines: number;
}

interface Reply {
  id: number;
  text?: string;
  error?: string;
}

interface Asked {
  done(text: string): void;
  fail(why: Error): void;
}

export class Core {
  private readonly waiting = new Map<number, Asked>();
  private count = 0;

  private broken: Error | null = null;

  private constructor(private readonly worker: Worker) {
    worker.addEventListener("message", ({ data }: MessageEvent<Reply>) => {
      const asked = this.waiting.get(data.id);
      this.waiting.delete(data.id);
      if (data.text !== undefined) asked?.done(data.text);
      else asked?.fail(new Error(data.error));
    });
    worker.addEventListener("error", ({ message }) => {
      this.broken = new Error(message);
      for (const asked of this.waiting.values()) asked.fail(new Error(message));
      this.waiting.clear();
    });
  }

  static async start(): Promise<Core> {
    const [script, module] =
      await Promise.all([dataIn("worker").text(), dataIn("core").arrayBuffer()]);
    const worker = new Worker(URL.createObjectURL(new Blob([script], { type: "text/javascript" })));
    worker.postMessage(module, [module]);
    return new Core(worker);
  }

  async load(file: File): Promise<Checked> {
    return JSON.parse(await this.ask({ what: "load", file })) as Checked;
  }

  /** Continues the run by at least so many facts, or to its end. */
  async run(facts: number): Promise<Progress> {
    return JSON.parse(await this.ask({ what: "run", facts })) as Progress;
  }

  /** Whether a condition of the scenario language holds after the fact at `place`, and why. */
  async why(place: number, condition: string): Promise<Answer> {
    return JSON.parse(await this.ask({ what: "why", place, condition })) as Answer;
  }

  async spot({ place, time }: When): Promise<StepSpot> {
    return JSON.parse(await this.ask({ what: "spot", place, time })) as StepSpot;
  }

  /** Judges the scenario as a version of this lesson, as `raftlab lab --check` does. */
  async judge(file: File): Promise<Verdict> {
    return JSON.parse(await this.ask({ what: "judge", file })) as Verdict;
  }

  /** For each of these futures, whether it violates the property (lab/futures.h). */
  async futures(time: number, property: string, first: number, count: number): Promise<boolean[]> {
    const asked = { what: "futures", time, property, first, count };
    return JSON.parse(await this.ask(asked)) as boolean[];
  }

  /** The scenario of a future. */
  future(time: number, future: number): Promise<string> {
    return this.ask({ what: "future", time, future });
  }

  /** Measures the next seeds, and gives the results of all. */
  async measure(runs: number): Promise<Measured> {
    return JSON.parse(await this.ask({ what: "measure", runs })) as Measured;
  }

  /** A run with this value, and when its measurement ended; null: never. */
  async measured(measure: number, value: number | null): Promise<{ seed: string; time: number }> {
    const text = await this.ask({ what: "measured", measure, value });
    return JSON.parse(text) as { seed: string; time: number };
  }

  /** The scenario as the program writes it. */
  print(): Promise<string> {
    return this.ask({ what: "print" });
  }

  /** The text with a new step; null if its keys are not on separate lines. */
  async write(text: string, step: StepSpot & { action: string }): Promise<Written | null> {
    return JSON.parse(await this.ask({ what: "write", text, step })) as Written | null;
  }

  private ask(request: { what: string; [field: string]: unknown }): Promise<string> {
    if (this.broken) return Promise.reject(this.broken);
    const id = ++this.count;
    return new Promise((done, fail) => {
      this.waiting.set(id, { done, fail });
      this.worker.postMessage({ ...request, id });
    });
  }
}
