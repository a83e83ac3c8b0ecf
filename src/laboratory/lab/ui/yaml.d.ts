// The parts of the package `yaml` (node-yaml in Debian) that we use.
declare module "yaml" {
  interface Parsed {
    range: [start: number, end: number, rest: number];
    anchor?: string;
    tag?: string;
  }
  export interface Alias extends Parsed {
    source: string;
  }
  export interface Scalar extends Parsed {
    value: unknown;
    /** `indent` is that of the list or mapping around a block. */
    srcToken?: { indent: number };
    source: string;
    type: "PLAIN" | "QUOTE_DOUBLE" | "QUOTE_SINGLE" | "BLOCK_FOLDED" | "BLOCK_LITERAL";
  }
  export interface YAMLSeq extends Parsed {
    items: Node[];
    flow?: boolean;
  }
  export interface Pair {
    key: Node;
    /** null without a colon. */
    value: Node | null;
  }
  export interface YAMLMap extends Parsed {
    items: Pair[];
    flow?: boolean;
  }
  export type Node = Alias | Scalar | YAMLSeq | YAMLMap;
  export interface YAMLError {
    code: string;
    message: string;
    pos: [start: number, end?: number];
  }
  export interface Document {
    contents: Node | null;
    errors: YAMLError[];
  }
  export function isAlias(node: Node): node is Alias;
  export function isMap(node: Node | null): node is YAMLMap;
  export function isScalar(node: Node): node is Scalar;
  export function isSeq(node: Node): node is YAMLSeq;
  export const CST: {
    /** Lexemes that stand for no text. A scalar's text follows SCALAR. */
    DOCUMENT: string;
    FLOW_END: string;
    SCALAR: string;
    resolveAsScalar(token: { type: string; offset: number; source: string }, strict: boolean,
      onError: () => void): { value: string };
  };
  export class Lexer {
    lex(text: string): Iterable<string>;
    /** The indentation that the next line of a value needs. */
    protected indentNext: number;
    /** The number of open brackets. */
    protected flowLevel: number;
    /** Reads a part of the text, and returns the next state. */
    protected parseNext(state: string): Generator<string, string | null>;
    protected parseQuotedScalar(): Generator<string, string | null>;
  }
  export class Parser {
    /** The nodes that have not ended. */
    stack: unknown[];
    next(lexeme: string): Iterable<unknown>;
    end(): Iterable<unknown>;
  }
  export class Composer {
    constructor(options: Record<string, string | boolean>);
    compose(tokens: Iterable<unknown>): Iterable<Document>;
  }
}
