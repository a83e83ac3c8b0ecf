// The data's sentences as elements: the statement in bold, then the reason, then the sections of
// the paper as small labels. In the data, these stand in brackets.
import { el } from "./dom";

const bracket = /\s?\(([^()]*(?:§|Figure )[^()]*)\)/g;
const section = /^(?:thesis )?§[\d.]+$|^Figure \d+$/;

/** The most characters of a sentence on the page. */
const longest = 600;

export function prose(text: string, bold = false): (Node | string)[] {
  const sections = new Set<string>();
  const plain = text.slice(0, longest).replace(bracket, (_, inside: string) => {
    const parts = inside.split(", ");
    parts.filter((part) => section.test(part)).forEach((part) => sections.add(part));
    const rest = parts.filter((part) => !section.test(part));
    return rest.length > 0 ? ` (${rest.join(", ")})` : "";
  }) + (text.length > longest ? "…" : "");
  const labels = [...sections].flatMap((name) => [" ", el("span", { className: "sec" }, name)]);
  if (!bold) return [plain, ...labels];
  const end = plain.indexOf(": ") + 1 || plain.length;
  return [el("b", {}, plain.slice(0, end)), el("span", {}, plain.slice(end)), ...labels];
}
