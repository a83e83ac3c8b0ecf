// The scenario's text in CodeMirror. With RAFTLAB_CODEMIRROR, the build puts this file in the place
// of page/ui/editing/field.ts, beside the files of that folder.
import {
  defaultKeymap, history, historyKeymap, insertNewlineKeepIndent,
} from "@codemirror/commands";
import { yaml } from "@codemirror/lang-yaml";
import { syntaxHighlighting } from "@codemirror/language";
import { type Diagnostic, lintGutter, nextDiagnostic, setDiagnostics } from "@codemirror/lint";
import { search, searchKeymap } from "@codemirror/search";
import {
  Compartment, type Line, StateEffect, StateField, type Text, Transaction,
} from "@codemirror/state";
import {
  Decoration, type DecorationSet, EditorView, keymap, lineNumbers,
} from "@codemirror/view";
import type { Mistake } from "../data/core";
import { el } from "../drawing/dom";
import { colours, look } from "./look";
import { charactersBefore, type Marks, scrollTo, type TextField } from "./text-field";

const past = new Compartment();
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
  if (view.state.selection.main.empty) return false;
  event.preventDefault();
  view.dispatch(view.state.replaceSelection(event.data),
    { userEvent: "input.type", scrollIntoView: true });
  return true;
}

function placeOf(doc: Text, { line, column }: Mistake): number {
  const { from, text } = lineOf(doc, line);
  return from + charactersBefore(column, text);
}

export class Field implements TextField {
  readonly element = el("div", { className: "sheet", on: {
    // The page sees only this element, and would take letters for its own keys.
    keydown: (event) => event.stopPropagation() } });
  private readonly view: EditorView;
  private mistakes: Mistake[] = [];

  /** Calls `edited` after each edit of the person. */
  constructor(edited: () => void) {
    // In a shadow root, CodeMirror adds its styles with CSSStyleSheet. The page's content security
    // policy allows no other style element.
    const root = this.element.attachShadow({ mode: "open" });
    this.view = new EditorView({ parent: root, root, extensions: [
      lineNumbers(), lintGutter(), past.of(history()), search({ top: true }), yaml(), marks,
      look, syntaxHighlighting(colours), keys,
      EditorView.domEventHandlers({ beforeinput: replaceLines }),
      EditorView.contentAttributes.of({ "aria-label": "Text of the scenario", tabindex: "0" }),
      EditorView.updateListener.of(({ transactions }) => {
        const isEdit = (each: Transaction): boolean =>
          each.docChanged && !each.annotation(Transaction.remote);
        if (transactions.some(isEdit)) edited();
      }),
    ] });
  }

  get text(): string {
    return this.view.state.doc.toString();
  }

  // Replaces only what differs, so that the cursor keeps its place. As in a text area, nobody can
  // undo earlier edits then: they may be of another scenario.
  set text(now: string) {
    const before = this.text;
    const most = Math.min(before.length, now.length);
    let from = 0;
    while (from < most && before[from] === now[from]) ++from;
    let same = 0;
    while (same < most - from && before.at(-1 - same) === now.at(-1 - same)) ++same;
    this.view.dispatch({
      changes: { from, to: before.length - same, insert: now.slice(from, now.length - same) },
      annotations: Transaction.remote.of(true), effects: past.reconfigure([]),
    });
    this.view.dispatch({ effects: past.reconfigure(history()) });
  }

  get hasFocus(): boolean {
    return this.view.hasFocus;
  }

  focus(): void {
    this.view.focus();
  }

  mark(now: Marks): void {
    this.view.dispatch({ effects: setMarks.of(now) });
    if (now.mistakes === this.mistakes) return;
    this.mistakes = now.mistakes;
    const { state } = this.view;
    this.view.dispatch(setDiagnostics(state, now.mistakes.map((mistake): Diagnostic => {
      const from = placeOf(state.doc, mistake);
      return { from, to: state.wordAt(from)?.to ?? from, severity: "error",
        message: mistake.message };
    })));
    // CodeMirror closes the message beside a sign when the pointer leaves. The sign may be gone.
    window.dispatchEvent(new MouseEvent("mousemove", { clientX: -100, clientY: -100 }));
  }

  reveal(line: number): void {
    // After CodeMirror has measured the lines, if the field was hidden.
    this.view.requestMeasure({ read: () => undefined,
      write: () => scrollTo(line, this.view.scrollDOM) });
  }

  goTo(mistake: Mistake): void {
    this.view.dispatch({ selection: { anchor: placeOf(this.view.state.doc, mistake) } });
    this.view.focus();
    this.reveal(mistake.line);
  }
}
