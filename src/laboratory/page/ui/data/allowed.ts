// The actions that a lesson offers.
import type { Task } from "./run";

/** Whether a solution of the task may contain this kind of action, such as "crash". */
export const allows = (task: Task | undefined, kind: string): boolean =>
  task?.allowed?.includes(kind) ?? true;
