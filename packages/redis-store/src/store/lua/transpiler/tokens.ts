/** A token of Lua source. The kind `name` includes keywords and word operators, which are distinguished by their text. */
export interface Token {
  readonly kind: 'name' | 'sign' | 'text' | 'number' | 'end';
  readonly text: string;
  /** True if the token is the first on its line, after a line break in the Lua source. */
  readonly isFirst: boolean;
}

/** Matches one lexeme at the current offset: whitespace, a comment, a name, a number, punctuation, or the start of a string. */
const LEXEME =
  /([ \t\n\v\f]+)|(--\[=*\[|--)|([A-Za-z_]\w*)|(0[xX][\da-fA-F]+|(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?)|(\[=*\[)|(\.\.\.|\.\.|==|~=|<=|>=|[-+*/%^#<>=(){}[\];:,.])|(["'])/y;

const ESCAPES: Readonly<Record<string, string>> = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v', '\n': '\n' };

/** Tokenizes Lua source. Returns undefined if the source should be left to the interpreter, or has more than `maxTokens` tokens. */
export const tokensOf = (source: string, maxTokens: number): readonly Token[] | undefined => {
  // Lua has its own rules for line endings, so leave such source to the interpreter.
  if (/[\r\0]/.test(source)) return undefined;
  const tokens: Token[] = [];
  let [at, startsLine] = [0, true];
  const add = (kind: Token['kind'], text: string): void => {
    tokens.push({ kind, text, isFirst: startsLine });
    startsLine = false;
  };
  /** Reads the content of a long string or comment, whose opening bracket has just been consumed. */
  const longText = (bracket: string): string | undefined => {
    const close = bracket.replaceAll('[', ']');
    const end = source.indexOf(close, at);
    if (end < 0) return undefined;
    const text = source.slice(at, end);
    at = end + close.length;
    // A nested `[[` is an error in Lua 5.1.
    return bracket === '[[' && text.includes(bracket) ? undefined : text.replace(/^\n/, '');
  };
  while (at < source.length) {
    LEXEME.lastIndex = at;
    const found = LEXEME.exec(source);
    if (found === null || tokens.length > maxTokens) return undefined;
    at = LEXEME.lastIndex;
    const [whole, space, comment, name, number, bracket, sign, quote] = found;
    if (space !== undefined) startsLine ||= space.includes('\n');
    else if (comment !== undefined) {
      if (comment === '--') at = source.indexOf('\n', at) < 0 ? source.length : source.indexOf('\n', at);
      else if (longText(comment.slice(2)) === undefined) return undefined;
    } else if (name !== undefined) add('name', name);
    else if (number !== undefined) {
      // A malformed number such as `3x` is an error.
      if (/[\w.]/.test(source[at] ?? '')) return undefined;
      add('number', String(Number(number)));
    } else if (sign !== undefined) add('sign', whole);
    else {
      const text = bracket !== undefined ? longText(bracket) : quotedText(source, at, quote!);
      if (text === undefined) return undefined;
      if (typeof text === 'string') add('text', text);
      else {
        add('text', text.text);
        at = text.end;
      }
    }
  }
  add('end', '');
  return tokens;
};

const quotedText = (source: string, from: number, quote: string): { readonly text: string; readonly end: number } | undefined => {
  let text = '';
  for (let at = from; at < source.length; at++) {
    const char = source[at]!;
    if (char === quote) return { text, end: at + 1 };
    if (char === '\n') return undefined;
    if (char !== '\\') {
      text += char;
      continue;
    }
    const next = source[++at] ?? '';
    const [digits] = /^\d{1,3}/.exec(source.slice(at, at + 3)) ?? [];
    if (Number(digits) > 255) return undefined;
    text += digits === undefined ? (ESCAPES[next] ?? next) : String.fromCharCode(Number(digits));
    if (digits !== undefined) at += digits.length - 1;
  }
  return undefined;
};
