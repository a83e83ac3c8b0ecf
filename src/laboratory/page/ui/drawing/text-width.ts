// The width of a text in the page's small letters, before it is drawn.

let pen: CanvasRenderingContext2D | null = null;

export function textWidth(text: string): number {
  if (!pen) {
    pen = document.createElement("canvas").getContext("2d")!;
    pen.font = `500 12px ${getComputedStyle(document.documentElement).fontFamily}`;
  }
  return pen.measureText(text).width;
}
