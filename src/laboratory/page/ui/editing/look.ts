// The look of CodeMirror, in the colours of the page (drawing/frame.css), light and dark.
import { HighlightStyle } from "@codemirror/language";
import { EditorView } from "@codemirror/view";
import { tags } from "@lezer/highlight";

export const colours = HighlightStyle.define([
  { tag: [tags.propertyName, tags.definition(tags.propertyName)], color: "var(--t1l)" },
  { tag: [tags.string, tags.special(tags.string)], color: "var(--t3l)" },
  { tag: [tags.labelName, tags.typeName, tags.keyword, tags.meta], color: "var(--t4l)" },
  { tag: tags.comment, color: "var(--ink3)" },
]);

const button = {
  border: "1px solid var(--line2)", borderRadius: "6px", background: "var(--panel)",
  color: "var(--ink)", font: "inherit",
};

export const look = EditorView.theme({
  "&": { height: "100%", color: "var(--ink)", fontSize: "var(--fs-s)" },
  "&.cm-focused": { outline: "0" },
  // An outline would be below the numbers.
  "&.cm-focused::after": {
    content: "''", position: "absolute", inset: "0", zIndex: "400", pointerEvents: "none",
    border: "2px solid var(--ink)", borderRadius: "6px",
  },
  ".cm-scroller": { fontFamily: "var(--mono)", lineHeight: "20px" },
  ".cm-content": { caretColor: "var(--ink)" },
  ".cm-gutters": { border: "0", background: "var(--panel)", color: "var(--ink3)" },
  ".cm-gutter-lint": { width: "16px" },
  ".cm-gutter-lint .cm-gutterElement": { padding: "4px 2px" },
  ".cm-lint-marker": { width: "12px", height: "12px" },

  // What clicks have added, and the latest step.
  ".mine": { background: "var(--mark)" },
  ".mine, .mine *": { color: "var(--onmark)" },
  ".mine.first::after": {
    content: "'your click'", float: "right", position: "sticky", right: "24px",
    fontFamily: "var(--sans)",
  },
  ".acted": { boxShadow: "inset 4px 0 0 var(--ink)" },

  ".cm-panels": { background: "var(--sunk)", color: "var(--ink)" },
  ".cm-panels-top": { borderBottom: "1px solid var(--line)" },
  ".cm-panel.cm-search": { padding: "8px 32px 8px 16px" },
  ".cm-panel.cm-search label": {
    display: "inline-flex", alignItems: "center", gap: "4px", fontSize: "var(--fs-s)",
  },
  ".cm-panel.cm-search [name=close]": {
    width: "24px", height: "24px", fontSize: "var(--fs-m)", color: "var(--ink2)",
  },
  ".cm-textfield": button,
  ".cm-button": { ...button, backgroundImage: "none" },
  ".cm-searchMatch": { background: "var(--mark)" },
  ".cm-searchMatch, .cm-searchMatch *": { color: "var(--onmark)" },
  ".cm-searchMatch-selected": { outline: "2px solid var(--mark-line)" },
  ".cm-tooltip": {
    border: "1px solid var(--line2)", borderRadius: "8px", background: "var(--panel)",
    color: "var(--ink)", fontFamily: "var(--sans)", maxWidth: "400px",
  },
  ".cm-diagnostic-error": { borderLeft: "4px solid var(--alarm-line)", borderRadius: "6px" },
  ".cm-diagnostic-warning": { borderLeft: "4px solid var(--mark-line)", borderRadius: "6px" },
});
