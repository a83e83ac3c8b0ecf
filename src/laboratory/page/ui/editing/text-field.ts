// The field of the editor, in which a person writes the scenario. field.ts implements it;
// in a build with RAFTLAB_CODEMIRROR, lab/codemirror/editing/field.ts takes its place.
import type { Mistake } from "../data/core";

/** Lines count from 1. */
export interface Marks {
  /** Lines that clicks have added. */
  mine: number[];
  /** The line of the latest step; 0: none. */
  acted: number;
  mistakes: Mistake[];
}

export interface TextField {
  readonly element: HTMLElement;
  /** Another text keeps the selection, and is no edit of the person. */
  text: string;
  readonly hasFocus: boolean;
  focus(): void;
  mark(marks: Marks): void;
  /** Scrolls to the line unless it is in view. */
  reveal(line: number): void;
  /** Puts the cursor there. */
  goTo(mistake: Mistake): void;
}

/** The height of a line and the space above the first, as in the style. */
export const lineHeight = 20;
export const above = 4;

export function scrollTo(line: number, field: HTMLElement): void {
  const { scrollTop, clientHeight } = field;
  const y = above + (line - 1) * lineHeight;
  if (y > scrollTop + lineHeight && y < scrollTop + clientHeight - 3 * lineHeight) return;
  field.scrollTop = y - clientHeight / 2;
}

/** The characters of the line before a column, which counts bytes from 1. */
export function charactersBefore(column: number, line: string): number {
  return new TextDecoder().decode(new TextEncoder().encode(line).slice(0, column - 1)).length;
}
