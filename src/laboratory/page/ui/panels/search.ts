// Searches the facts. Each word must begin a word of a fact's text or be part of its kind. A
// server's name must match as a whole.
import type { Run } from "../data/run";

const letter = /[\p{L}\p{N}]/u;

export class Search {
  // Server, words and reason of each fact, in small letters.
  private readonly texts: string[] = [];
  private readonly servers: Set<string>;
  private readonly kinds = new Map<string, number>();

  constructor(private readonly run: Run) {
    this.servers = new Set(run.servers.map((name) => name.toLowerCase()));
  }

  /** Places from `first` to before `end`, rising. */
  find(words: string, first: number, end: number): number[] {
    const wanted = words.toLowerCase().split(/\s+/).filter(Boolean);
    if (wanted.length === 0) return [];
    this.read(end);
    const kinds = wanted.map((word) => this.servers.has(word) ? new Set<string>()
      : new Set([...this.kinds.keys()].filter((kind) => kind.toLowerCase().includes(word))));
    const found: number[] = [];
    for (let place = first; place < end; ++place) {
      const { kind } = this.run.facts[place]!;
      const text = this.texts[place]!;
      if (wanted.every((word, i) => kinds[i]!.has(kind) || this.stands(word, text))) {
        found.push(place);
      }
    }
    return found;
  }

  private read(end: number): void {
    const { run: { facts, deeds }, texts, kinds } = this;
    for (let place = texts.length; place < end; ++place) {
      const { kind, reason = "", server = "" } = facts[place]!;
      texts.push(`${server}\n${deeds[place] ?? ""}\n${reason}`.toLowerCase());
      kinds.set(kind, (kinds.get(kind) ?? 0) + 1);
    }
  }

  private stands(word: string, text: string): boolean {
    const isWhole = this.servers.has(word);
    for (let at = text.indexOf(word); at >= 0; at = text.indexOf(word, at + 1)) {
      const begins = at === 0 || !letter.test(text[at - 1]!) || !letter.test(word[0]!);
      const ends = !isWhole || !letter.test(text[at + word.length] ?? " ");
      if (begins && ends) return true;
    }
    return false;
  }

  /** The kind of fact in this run whose name is most like the words. */
  nearestKind(words: string): { kind: string; count: number } {
    const wanted = pairs(words.slice(0, 100));
    const like = (kind: string): number => {
      const its = pairs(kind);
      return [...wanted].filter((pair) => its.has(pair)).length / (wanted.size + its.size);
    };
    const [kind, count] = [...this.kinds].sort(([a, n], [b, m]) => like(b) - like(a) || m - n)[0]!;
    return { kind, count };
  }
}

// "vote" has the parts vo, ot, te and its letters. Similar words share many parts.
function pairs(word: string): Set<string> {
  const letters = [...word.toLowerCase()].filter((each) => letter.test(each));
  return new Set(letters.flatMap((each, i) => [each, each + (letters[i + 1] ?? "")]));
}
