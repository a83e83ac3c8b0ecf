// The field of the editor: the scenario's text in CodeMirror. Lines count from 1.
import {
  defaultKeymap, history, historyKeymap, insertNewlineKeepIndent,
} from "@codemirror/commands";
import { yaml } from "@codemirror/lang-yaml";
import { syntaxHighlighting } from "@codemirror/language";
import { type Diagnostic, lintGutter, nextDiagnostic, setDiagnostics } from "@codemirror/lint";
import { search, searchKeymap } from "@codemirror/search";
import {
  EditorState, type Extension, type Line, StateEffect, StateField, type Text, Transaction,
} from "@codemirror/state";
import {
  Decoration, type DecorationSet, EditorView, keymap, lineNumbers,
} from "@codemirror/view";
import type { Checked, Mistake } from "../data/core";
import { el } from "../drawing/dom";
import { colours, look } from "./look";

interface Marks {
  /** Lines that clicks have added. */
  mine: number[];
  /** The line of the latest step; 0: none. */
  acted: number;
}

const setMarks = StateEffect.define<Marks>();

/** The nearest one, since marks may be of a text before. */
const lineOf = (doc: Text, at: number): Line => doc.line(Math.max(1, Math.min(at, doc.lines)));

function decorated(doc: Text, { mine, acted }: Marks): DecorationSet {
  const line = (at: number, name: string) =>
    Decoration.line({ class: name }).range(lineOf(doc, at).from);
  return Decoration.set([
    ...mine.map((at, i) => line(at, mine[i - 1] === at - 1 ? "mine" : "mine first")),
    ...(acted > 0 ? [line(acted, "acted")] : []),
  ], true);
}

const marks = StateField.define<DecorationSet>({
  create: () => Decoration.none,
  update: (old, transaction) => transaction.effects.reduce(
    (now, effect) => (effect.is(setMarks) ? decorated(transaction.newDoc, effect.value) : now),
    old.map(transaction.changes)),
  provide: (field) => EditorView.decorations.from(field),
});

// Tab leaves the field, as everywhere on the page.
const keys = keymap.of([{ key: "F8", run: nextDiagnostic },
  { key: "Enter", run: insertNewlineKeepIndent },
  ...searchKeymap, ...historyKeymap, ...defaultKeymap,
  { key: "Escape", run: ({ contentDOM }) => {
    contentDOM.blur();
    return true;
  } }]);

// Where a letter replaces several lines, Chromium would join them with a style attribute, of which
// the content security policy complains.
function replaceLines(event: InputEvent, view: EditorView): boolean {
  if (event.inputType !== "insertText" || event.data === null || event.isComposing) return false;
  document.dispatchEvent(new Event("selectionchange"));  // the browser reports it too late
  if (view.state.selection.main.empty) return false;
  event.preventDefault();
  view.dispatch(view.state.replaceSelection(event.data),
    { userEvent: "input.type", scrollIntoView: true });
  return true;
}

// A column counts bytes from 1.
function placeOf(doc: Text, { line, column }: Mistake): number {
  const { from, text } = lineOf(doc, line);
  const before = new TextEncoder().encode(text).slice(0, column - 1);
  return from + new TextDecoder().decode(before).length;
}

const isEdit = (each: Transaction): boolean =>
  each.docChanged && !each.annotation(Transaction.remote);

// The page sees only the element around the field, and would take the event for its own.
const keepInside = (event: Event): void => event.stopPropagation();

export class Field {
  readonly element =
    el("div", { className: "sheet", on: { keydown: keepInside, paste: keepInside } });
  private readonly view: EditorView;
  private readonly extensions: Extension;

  /** Calls `edited` after each edit of the person. */
  constructor(edited: () => void) {
    this.extensions = [
      lineNumbers(), lintGutter(), history(), search({ top: true }), yaml(), marks,
      look, syntaxHighlighting(colours), keys,
      EditorView.domEventHandlers({ beforeinput: replaceLines,
        drop: ({ dataTransfer }) => Boolean(dataTransfer?.files.length) }),  // the page opens it
      EditorView.contentAttributes.of({ "aria-label": "Text of the scenario", tabindex: "0" }),
      EditorView.updateListener.of(({ transactions }) => {
        if (transactions.some(isEdit)) edited();
      }),
    ];
    // In a shadow root, CodeMirror adds its styles with CSSStyleSheet. The page's content security
    // policy allows no other style element.
    const root = this.element.attachShadow({ mode: "open" });
    this.view = new EditorView({ parent: root, root, extensions: this.extensions });
  }

  /** Shows another scenario, and forgets the edits of the previous one. */
  begin(doc: string): void {
    this.view.setState(EditorState.create({ doc, extensions: this.extensions }));
  }

  get text(): string {
    return this.view.state.doc.toString();
  }

  /** Replaces only what differs, so that the cursor stays and the person can undo their edits. */
  set text(given: string) {
    const [before, now] = [this.text, this.view.state.toText(given).toString()];
    if (before === now) return;
    const most = Math.min(before.length, now.length);
    let from = 0;
    while (from < most && before[from] === now[from]) ++from;
    let same = 0;
    while (same < most - from && before.at(-1 - same) === now.at(-1 - same)) ++same;
    this.view.dispatch({
      changes: { from, to: before.length - same, insert: now.slice(from, now.length - same) },
      annotations: [Transaction.remote.of(true), Transaction.addToHistory.of(false)],
    });
  }

  get hasFocus(): boolean {
    return this.view.hasFocus;
  }

  focus(): void {
    this.view.focus();
  }

  mark(mine: number[], acted: number): void {
    this.view.dispatch({ effects: setMarks.of({ mine, acted }) });
  }

  underline({ mistakes, warnings }: Checked): void {
    const { state } = this.view;
    const as = (severity: Diagnostic["severity"]) => (mistake: Mistake): Diagnostic => {
      const from = placeOf(state.doc, mistake);
      return { from, to: state.wordAt(from)?.to ?? from, severity, message: mistake.message };
    };
    this.view.dispatch(
      setDiagnostics(state, [...mistakes.map(as("error")), ...warnings.map(as("warning"))]),
      // Their list takes room from the field, and must not hide the cursor.
      { scrollIntoView: this.hasFocus && mistakes.length + warnings.length > 0 });
    // CodeMirror closes the message beside a sign when the pointer leaves. The sign may be gone.
    window.dispatchEvent(new MouseEvent("mousemove", { clientX: -100, clientY: -100 }));
  }

  /** Scrolls the field, but not the page, to a line that is out of view. */
  reveal(line: number): void {
    // After CodeMirror has measured the lines, if the field was hidden.
    this.view.requestMeasure({ read: () => undefined, write: (_, view) => {
      const { top, height } = view.lineBlockAt(lineOf(view.state.doc, line).from);
      const { scrollTop, clientHeight } = view.scrollDOM;
      if (top > scrollTop + height && top < scrollTop + clientHeight - 3 * height) return;
      view.scrollDOM.scrollTop = top - clientHeight / 2;
    } });
  }

  /** Puts the cursor there. */
  goTo(mistake: Mistake): void {
    this.view.dispatch({ selection: { anchor: placeOf(this.view.state.doc, mistake) } });
    this.view.focus();
    this.reveal(mistake.line);
  }
}
