// The data in the page's file: base64 of gzip, in elements that no browser runs.

/** Its message is for the reader of the page. */
export class Unreadable extends Error {}

/** The contents of the element with this id. */
export function dataIn(id: string): Response {
  return unpacked(bytesOf(document.getElementById(id)?.textContent?.trim() ?? ""));
}

function unpacked(bytes: Uint8Array<ArrayBuffer>): Response {
  if (typeof DecompressionStream === "undefined") {
    throw new Unreadable(
      "This browser is too old for this page. Chrome and Edge open it from version 103, " +
        "Firefox from 113, Safari from 16.4.",
    );
  }
  return new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip")));
}

export function bytesOf(base64: string): Uint8Array<ArrayBuffer> {
  const characters = atob(base64);
  const bytes = new Uint8Array(characters.length);
  for (let i = 0; i < bytes.length; ++i) bytes[i] = characters.charCodeAt(i);
  return bytes;
}

/**
 * Unpacks a stranger's data, up to `most` bytes: a few packed bytes may stand for more than the
 * browser can hold.
 */
export async function textIn(bytes: Uint8Array<ArrayBuffer>, most: number): Promise<string> {
  const reader = unpacked(bytes).body!.getReader();
  const parts: Uint8Array<ArrayBuffer>[] = [];
  for (let size = 0; ; ) {
    const { done, value } = await reader.read();
    if (done) return new Blob(parts).text();
    size += value.length;
    if (size > most) {
      await reader.cancel();
      throw new Error(`more than ${most} bytes`);
    }
    parts.push(value);
  }
}
