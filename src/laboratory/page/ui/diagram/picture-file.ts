// The space-time diagram as a file of its own, with all colours and fonts in it.
import { clock } from "../controls/time-bar";
import type { Moment } from "../data/moment";
import { svg } from "../drawing/dom";
import { shortened } from "../drawing/shapes";
import { drawDiagram, type Diagram } from "./diagram";
import { keepWhole } from "./diagram-edges";
import { drawLegend } from "./diagram-legend";
import { timeOf, yOf } from "./sight";
import { stretchOf } from "./stretch";

const margin = 24;
const names = 120;
const head = 76;

export function diagramPicture(moment: Moment): SVGSVGElement {
  const { run, selected } = moment;
  const stretch = stretchOf(run);
  if (stretch.width === 0) stretch.open(1200, moment);
  const lane = Math.max(24, Math.min(88, 720 / run.servers.length));
  const diagram = drawDiagram(stretch.sight(selected, lane, 28, 0, 0), stretch.notes);
  const { sight } = diagram;
  const bottom = sight.top + lane * run.servers.length;
  const size = [names + stretch.width + 2 * margin, head + bottom + 76] as const;
  rest(diagram);
  const left = margin + names;
  const picture = svg("svg", { xmlns: "http://www.w3.org/2000/svg", width: size[0], height: size[1],
    viewBox: `0 0 ${size[0]} ${size[1]}` },
    svg("rect", { width: size[0], height: size[1], fill: "var(--panel)" }),
    svg("text", { x: margin, y: 36, "font-size": 18, "font-weight": 600 }, run.title.slice(0, 200)),
    svg("text", { x: margin, y: 58, fill: "var(--ink2)" },
      `${clock(Math.max(0, Math.round(timeOf(sight, sight.left))))} to ` +
      `${clock(Math.min(run.end, Math.round(timeOf(sight, sight.right))))}, seed ${run.seed}`),
    svg("svg", { x: left, y: head, width: stretch.width, height: bottom + 24 },
      svg("g", { transform: `translate(${-sight.left} 0)` }, diagram.ground, diagram.above,
        svg("g", { transform: `translate(0 ${bottom + 4})` }, diagram.axis))),
    ...run.servers.map((name, server) => nameAt(name, head + yOf(sight, server))),
    svg("g", { transform: `translate(${left} ${head + bottom + 36})` },
      ...drawLegend(stretch.kinds, stretch.width)));
  resolve(picture, 0);
  return picture;
}

// Moves messages and labels to their final places.
function rest(diagram: Diagram): void {
  const { left, right } = diagram.sight;
  for (const { element, x, y, width } of diagram.travellers) {
    element.setAttribute("transform", `translate(${x} ${y})`);
    if (x - width / 2 < left || x + width / 2 > right) element.remove();
  }
  keepWhole(diagram, left, right);
}

const nameAt = (name: string, y: number): SVGElement =>
  svg("text", { x: margin, y: y + 5, "font-size": 14, "font-weight": 600 },
    shortened(name, names - 16, 14));

const properties = ["fill", "stroke", "stroke-width", "font-size", "font-weight", "paint-order"];

// Turns styles and classes, which only the page knows, into attributes.
function resolve(element: Element, term: number): void {
  const root = getComputedStyle(document.documentElement);
  const own = /(?:^|\s)t(\d)(?:\s|$)/.exec(element.getAttribute("class") ?? "");
  const its = own ? Number(own[1]) : term;
  const value = (text: string): string => text.replace(/var\(--([\w-]+)\)/g, (_, name: string) => {
    const part = { f: "f", o: "o", l: "l", sft: "s" }[name];
    return root.getPropertyValue(part ? `--t${its}${part}` : `--${name}`).trim();
  });
  if (element instanceof SVGElement) {
    for (const name of properties) {
      const styled = element.style.getPropertyValue(name);
      if (styled) element.setAttribute(name, styled);
    }
    if (element instanceof SVGTextElement) dress(element);
    element.removeAttribute("style");
    element.removeAttribute("class");
  }
  for (const { name, value: text } of [...element.attributes]) {
    if (text.includes("var(")) element.setAttribute(name, value(text));
  }
  for (const child of element.children) resolve(child, its);
}

// Gives text the look that it has on the page.
function dress(text: SVGTextElement): void {
  const classes = text.classList;
  const defaults: Record<string, string> = {
    fill: classes.contains("faint") ? "var(--ink3)" : classes.contains("soft") ? "var(--ink2)"
      : "var(--ink)",
    "font-size": "12",
    "font-family": `var(${classes.contains("mono") ? "--mono" : "--sans"})`,
    ...(classes.contains("hal") && { stroke: "var(--panel)", "stroke-width": "4",
      "stroke-linejoin": "round", "paint-order": "stroke" }),
  };
  for (const [name, value] of Object.entries(defaults)) {
    if (!text.hasAttribute(name)) text.setAttribute(name, value);
  }
}

/** An SVG file, without characters that XML forbids. */
export function asSvg(picture: SVGSVGElement): Blob {
  const text = new XMLSerializer().serializeToString(picture)
    .replace(/[^\t\n\r\u0020-\ufffd]/g, "");
  return new Blob([text], { type: "image/svg+xml" });
}

/** A PNG file, twice as fine as the page, so that it stays sharp on a slide. */
export async function asPng(picture: SVGSVGElement): Promise<Blob> {
  const address = URL.createObjectURL(asSvg(picture));
  try {
    const image = new Image();
    image.src = address;
    await image.decode();
    const canvas = document.createElement("canvas");
    canvas.width = 2 * picture.width.baseVal.value;
    canvas.height = 2 * picture.height.baseVal.value;
    canvas.getContext("2d")!.drawImage(image, 0, 0, canvas.width, canvas.height);
    return await new Promise((done, failed) => canvas.toBlob(
      (blob) => blob ? done(blob) : failed(new Error("no picture")), "image/png"));
  } finally {
    URL.revokeObjectURL(address);
  }
}
