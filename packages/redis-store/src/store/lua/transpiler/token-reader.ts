import type { Token } from './tokens.js';

/** Thrown if the source uses a construct that the translator does not support, or is not valid Lua. */
export class UnsupportedSyntax extends Error {}

export const fail = (): never => {
  throw new UnsupportedSyntax();
};

const KEYWORDS = new Set(
  'and break do else elseif end false for function if in local nil not or repeat return then true until while'.split(' '),
);

const BLOCK_TERMINATORS = new Set(['end', 'else', 'elseif', 'until']);

/** A cursor over the tokens of a script. Throws `UnsupportedSyntax` on an unexpected token. */
export class TokenReader {
  #at = 0;

  constructor(private readonly tokens: readonly Token[]) {}

  get at(): number {
    return this.#at;
  }

  get token(): Token {
    return this.tokens[this.#at]!;
  }

  get next(): Token {
    return this.tokens[this.#at + 1]!;
  }

  get isAtEndOfBlock(): boolean {
    const { kind, text } = this.token;
    return kind === 'end' || (kind === 'name' && BLOCK_TERMINATORS.has(text));
  }

  advance(): void {
    this.#at++;
  }

  is(word: string): boolean {
    const { kind, text } = this.token;
    return text === word && (kind === 'sign' || kind === 'name');
  }

  skip(word: string): boolean {
    const is = this.is(word);
    if (is) this.advance();
    return is;
  }

  expect(word: string): void {
    if (!this.skip(word)) fail();
  }

  name(): string {
    const { kind, text } = this.token;
    if (kind !== 'name' || KEYWORDS.has(text)) fail();
    this.advance();
    return text;
  }
}
