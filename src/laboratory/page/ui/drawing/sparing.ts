// Lets parts of the page lag a little, so that the ring moves evenly.
import type { Moment, Part } from "../data/moment";

/** While the run plays, such a part takes at most one in so many milliseconds. */
const share = 20;

export function sparing(part: Part, isPlaying: () => boolean): Part["show"] {
  let free = 0;
  return (moment) => {
    const start = performance.now();
    if (isPlaying() && start < free) return;
    part.show(moment);
    free = start + (performance.now() - start) * share;
  };
}

/** Shows the latest moment one frame later. */
export function later(show: Part["show"]): Part["show"] {
  let latest: Moment | null = null;
  return (moment) => {
    if (latest === null) {
      requestAnimationFrame(() => {
        show(latest!);
        latest = null;
      });
    }
    latest = moment;
  };
}
