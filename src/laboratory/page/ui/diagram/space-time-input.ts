// Pointer, wheel and keys on the space-time diagram.
import { taken } from "../drawing/dom";

export interface Moves {
  /** To the right, in pixels. */
  move(pixels: number): void;
  /** `at`: the point that stays in place, from the left. */
  zoom(factor: number, at?: number): void;
  /** To the fact or the time at a point. */
  go(x: number, y: number): void;
  /** The pointer is there and no button is pressed. */
  point(x: number, y: number): void;
}

export function listen(picture: SVGSVGElement, view: HTMLElement, moves: Moves): void {
  const xIn = (event: MouseEvent): number => event.clientX - picture.getBoundingClientRect().left;
  const yIn = (event: MouseEvent): number => event.clientY - picture.getBoundingClientRect().top;
  let dragged: number | null = null;  // The pixels dragged so far; null: no drag.
  let before = 0;
  picture.addEventListener("pointerdown", (event) => {
    if (event.button !== 0) return;
    dragged = 0;
    before = event.clientX;
    picture.setPointerCapture(event.pointerId);
  });
  picture.addEventListener("pointermove", (event) => {
    if (dragged === null) return moves.point(xIn(event), yIn(event));
    const moved = before - event.clientX;
    dragged += Math.abs(moved);
    before = event.clientX;
    if (dragged > 3) moves.move(moved);
  });
  picture.addEventListener("pointerup", (event) => {
    if (dragged !== null && dragged <= 3) moves.go(xIn(event), yIn(event));
    dragged = null;
  });
  picture.addEventListener("pointercancel", () => (dragged = null));

  view.addEventListener("wheel", (event) => {
    if (event.ctrlKey || event.metaKey) {
      taken(event);
      moves.zoom(Math.exp(-event.deltaY / 200), xIn(event));
      return;
    }
    const isFree = view.scrollHeight <= view.clientHeight
      && document.documentElement.scrollHeight <= innerHeight;
    const across = event.shiftKey || Math.abs(event.deltaX) > Math.abs(event.deltaY) || isFree;
    if (!across) return;
    taken(event);
    moves.move(event.deltaX || event.deltaY);
  }, { passive: false });

  view.addEventListener("keydown", (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const { key } = event;
    if (key === "ArrowLeft" || key === "ArrowRight") {
      moves.move(key === "ArrowLeft" ? -80 : 80);
    } else if (key === "+" || key === "=" || key === "-") {
      moves.zoom(key === "-" ? 1 / 1.5 : 1.5);
    } else {
      return;
    }
    taken(event);
  });
}
