// The part of a lab's address after "#": a whole scenario, and a moment of its run.
//
//   #lab=1&name=mine&fact=205&time=154800&server=2&tab=facts&text=H4sIA…
//
// `lab` is the version of this form; the text is gzip in base64url. Places count from 1, and
// the time is in microseconds.
// Links of releases up to 0.17.0 may have a `seed` beside the text.
// An unchanged lesson of the page needs only its number or name: #lesson=3&fact=205
import type { File } from "../data/core";
import type { Spot } from "../data/link";
import { bytesOf, textIn, Unreadable } from "../data/packed";
import { withSeed } from "../data/seed";
import { isLesson } from "../lessons/task";

const version = 1;

export interface Bookmark {
  scenario: File;
  spot: Spot;
}

/** All of a link but the moment, packed in advance: linkTo() then needs no time. */
export async function packedLink({ path, text }: File): Promise<string> {
  const stream = new Blob([text]).stream().pipeThrough(new CompressionStream("gzip"));
  const bytes = new Uint8Array(await new Response(stream).arrayBuffer());
  let characters = "";
  for (const byte of bytes) characters += String.fromCharCode(byte);
  const packed = btoa(characters).replace(/\+/g, "-").replace(/\//g, "_").replace(/=+$/, "");
  return `#${new URLSearchParams({ lab: String(version), name: path, text: packed })}`;
}

export function linkTo(packed: string, { place, time, server, tab }: Spot): string {
  const fields = new URLSearchParams();
  if (place !== null) fields.set("fact", String(place + 1));
  if (time !== undefined) fields.set("time", String(time));
  if (server !== null) fields.set("server", String(server + 1));
  if (tab !== null) fields.set("tab", tab);
  return packed + (fields.size > 0 ? `&${fields}` : "");
}

// The number of a lesson of the course, or the name of another lesson's file.
const nameOf = ({ path }: File): string =>
  /(?:^|\/)course\/0*(\d+)-[^/]*$/.exec(path)?.[1] ?? path.replace(/^.*\/|\.ya?ml$/g, "");

const lessonNamed = (name: string, bundled: File[]): File | undefined =>
  bundled.find((each) => nameOf(each) === name && isLesson(each.text));

/** The short link, if the file is an unchanged lesson among the page's scenarios. */
export function lessonLink(file: File, bundled: File[]): string | null {
  const lesson = nameOf(file);
  const isBundled = lessonNamed(lesson, bundled)?.text === file.text;
  return isBundled ? `#${new URLSearchParams({ lesson })}` : null;
}

const damaged = new Unreadable("This link is damaged: a part of it is missing or was changed.");

function spotIn(fields: URLSearchParams): Spot {
  const number = (name: string): number | null => {
    const value = fields.get(name);
    if (value === null) return null;
    if (!/^[1-9]\d{0,14}$/.test(value)) throw damaged;
    return Number(value) - 1;
  };
  const time = fields.has("time") ? number("time")! + 1 : undefined;
  return { run: 0, place: number("fact"), time, server: number("server"), tab: fields.get("tab") };
}

/** Throws Unreadable, which says what is wrong with the link. */
export async function bookmarkIn(fragment: string, bundled: File[]): Promise<Bookmark> {
  const fields = new URLSearchParams(fragment.replace(/^#/, ""));
  const lesson = fields.get("lesson");
  if (lesson !== null) {
    const scenario = lessonNamed(lesson, bundled) ?? lessonNamed(String(Number(lesson)), bundled);
    if (scenario) return { scenario, spot: spotIn(fields) };
    throw new Unreadable(
      `This lab has no lesson “${lesson.slice(0, 40)}”. Choose one from the menu at the top.`);
  }
  const its = fields.get("lab");
  if (its === null) {
    throw new Unreadable(fields.has("fact") || fields.has("run")
      ? "This link belongs to a replay, not to a lab. Open it with the replay's own file."
      : "This link was not made by a lab.");
  }
  if (/^\d+$/.test(its) && Number(its) > version) {
    throw new Unreadable("This link was made by a newer Raftlab. Open it in a newer lab.");
  }
  const seed = fields.get("seed");
  if (its !== String(version) || (seed !== null && !/^\d{1,20}$/.test(seed))) throw damaged;
  const spot = spotIn(fields);
  const packed = (fields.get("text") ?? "").replace(/-/g, "+").replace(/_/g, "/");
  const text = await unpack(packed).catch(() => { throw damaged; });
  const path = (fields.get("name") || "a link").slice(0, 200);
  return { scenario: { path, text: seed === null ? text : withSeed(text, seed) }, spot };
}

const unpack = async (packed: string): Promise<string> => {
  if (packed === "") throw new Error("there is no text");
  return textIn(bytesOf(packed), 1 << 20);
};
