// The lexer of the package `yaml`, changed to accept and to refuse what yaml-cpp does.
import { CST, Lexer, type YAMLError } from "yaml";

type Part = Generator<string, string | null>;

const marks = [CST.DOCUMENT, CST.FLOW_END, CST.SCALAR];

export class Lexemes extends Lexer {
  /** The mistakes that only yaml-cpp finds, with its messages. */
  readonly errors: YAMLError[] = [];
  /** The offset of the next lexeme. */
  private at = 0;
  /** The last lexeme, except for blanks and remarks. */
  private last = "";
  private hasVersion = false;
  private readonly text: string;

  constructor(text: string) {
    super();
    // As in the terminal, tabs on an empty line and before a remark are blanks.
    this.text = text.replace(/(?<=^|\n)(?:[ \t]+(?=\n|$)|\t[ \t]*(?=#))/g,
      (blanks) => " ".repeat(blanks.length));
  }

  /** Each lexeme has the length of the text that it stands for. */
  *all(): Iterable<string> {
    let isScalar = false;
    // For yaml-cpp, a tab indents a value as a blank does.
    for (const lexeme of this.lex(this.text.replaceAll("\n\t", "\n "))) {
      const isMark: boolean = !isScalar && marks.includes(lexeme);
      if (isMark) {
        yield lexeme;
      } else {
        yield* isScalar ? this.scalar(lexeme) : this.other(lexeme);
        this.at += lexeme.length;
        if (/^[^ \t\n#]/.test(lexeme)) this.last = lexeme;
      }
      isScalar = isMark && lexeme === CST.SCALAR;
    }
  }

  // yaml-cpp ignores the indentation of lines within brackets and quotes.
  protected override parseNext(state: string): Part {
    return this.flowLevel > 0 ? this.unindented(super.parseNext(state)) : super.parseNext(state);
  }

  protected override parseQuotedScalar(): Part {
    return this.unindented(super.parseQuotedScalar());
  }

  private *unindented(part: Part): Part {
    const { indentNext } = this;
    this.indentNext = 0;
    const next = yield* part;
    this.indentNext = indentNext;
    return next;
  }

  private refuse(at: number, message: string): void {
    this.errors.push({ code: "", message, pos: [at] });
  }

  /** The match of a sticky pattern at this offset, or "". */
  private match(pattern: RegExp, at: number): string {
    pattern.lastIndex = at;
    return pattern.exec(this.text)?.[0] ?? "";
  }

  // The text of a plain scalar or of a block.
  private scalar(lexeme: string): string[] {
    const end = this.at + lexeme.length;
    if (this.flowLevel > 0) {
      const isKey = /.:$/.test(lexeme) && this.match(/[\]}]/y, end) !== "";  // {a:}
      return isKey ? [lexeme.slice(0, -1), ":"] : [lexeme];
    }
    // A line must not have a tab where the scalar would be indented.
    const isBlock = this.text[this.at - 1] === "\n" && /^( |\n|$)/.test(lexeme);
    const from = isBlock ? this.at - 1 : this.at;
    const lines = this.text.slice(from, end) + this.match(/[ \t\n]*/y, end);
    const tab = [...lines.matchAll(/\n *\t/g)].find(([line]) => line.length - 2 < this.indentNext);
    if (tab) this.refuse(from + tab.index! + tab[0].length - 1, "illegal tab");
    return [lexeme];
  }

  private other(lexeme: string): string[] {
    if (lexeme.startsWith('"')) return [this.quoted(lexeme)];
    if (/^[ \t]/.test(lexeme)) return [lexeme.replaceAll("\t", " ")];
    if (lexeme.startsWith("%YAML")) this.checkVersion(lexeme);
    if (this.flowLevel === 0 && /^[-?:]$/.test(lexeme)) this.checkIndicator(lexeme);
    if (lexeme === "," && /^[[,]$/.test(this.last)) return [CST.SCALAR, "", lexeme];  // [A,, C]
    // An indicator needs a blank after it: [-] and [?] contain a word.
    const isWord = /^[-?]$/.test(lexeme) && this.match(/[,\]}]/y, this.at + 1) !== "";
    if (isWord) return [CST.SCALAR, lexeme];
    if (lexeme === "-" && this.flowLevel > 0) this.refuse(this.at, "illegal block entry");
    return [lexeme];
  }

  private checkVersion(directive: string): void {
    if (this.hasVersion) this.refuse(this.at, "repeated YAML directive");
    const major = Number.parseInt(directive.slice("%YAML".length));
    if (major > 1) this.refuse(this.at, "YAML major version too large");
    this.hasVersion = true;
  }

  // Only blanks and other indicators may stand before an item or a key.
  private checkIndicator(indicator: string): void {
    const before = this.text.slice(this.text.lastIndexOf("\n", this.at) + 1, this.at);
    const indent = /^(?:[ \t]|[-?:](?=[ \t]))*/.exec(before)![0];
    if (indent.includes("\t")) this.refuse(this.at, "illegal tab");
    else if (indicator === "-" && indent !== before) this.refuse(this.at, "illegal block entry");
  }

  // Checks the escapes with a number. `yaml` throws if one is too large, so it gets none of those.
  private quoted(lexeme: string): string {
    const escapes = /\\(?:u[dD][89abAB]\w\w\\u[dD][c-fC-F]\w\w|u\w{4}|U\w{8}|.)/g;
    return lexeme.replace(escapes, (escape: string, offset: number) => {
      const code = /^\\(u.{4}|U.{8})$/.test(escape) ? Number(`0x${escape.slice(2)}`) : 0;
      const isCharacter = !(code > 0x10ffff || (code >= 0xd800 && code <= 0xdfff));
      if (!isCharacter) this.refuse(this.at + offset + escape.length, "invalid unicode");
      return isCharacter && escape !== "\\'" ? escape : "_".repeat(escape.length);
    });
  }
}
