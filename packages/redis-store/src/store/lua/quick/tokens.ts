/** `name` stands for keywords and operators too, which are told apart by what they are. */
export interface Token {
  readonly kind: 'name' | 'sign' | 'text' | 'number' | 'end';
  readonly text: string;
  /** Whether a line ends before it. */
  readonly isFirst: boolean;
}

/** One piece of source from where it is asked: space, a comment, a name, a number, a sign or the beginning of a text. */
const PIECE =
  /([ \t\n\v\f]+)|(--\[=*\[|--)|([A-Za-z_]\w*)|(0[xX][\da-fA-F]+|(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?)|(\[=*\[)|(\.\.\.|\.\.|==|~=|<=|>=|[-+*/%^#<>=(){}[\];:,.])|(["'])/y;

const ESCAPES: Readonly<Record<string, string>> = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v', '\n': '\n' };

/** What the source says, or undefined if Lua itself had better read it, or if it has more tokens than `most`. */
export const tokensOf = (source: string, most: number): readonly Token[] | undefined => {
  // Lua counts ends of lines in its own way.
  if (/[\r\0]/.test(source)) return undefined;
  const tokens: Token[] = [];
  let [at, isFirst] = [0, true];
  const add = (kind: Token['kind'], text: string): void => {
    tokens.push({ kind, text, isFirst });
    isFirst = false;
  };
  /** The text between long brackets whose first has just ended. */
  const longText = (bracket: string): string | undefined => {
    const close = bracket.replaceAll('[', ']');
    const end = source.indexOf(close, at);
    if (end < 0) return undefined;
    const text = source.slice(at, end);
    at = end + close.length;
    // An error in Lua 5.1.
    return bracket === '[[' && text.includes(bracket) ? undefined : text.replace(/^\n/, '');
  };
  while (at < source.length) {
    PIECE.lastIndex = at;
    const found = PIECE.exec(source);
    if (found === null || tokens.length > most) return undefined;
    at = PIECE.lastIndex;
    const [whole, space, comment, name, number, bracket, sign, quote] = found;
    if (space !== undefined) isFirst ||= space.includes('\n');
    else if (comment !== undefined) {
      if (comment === '--') at = source.indexOf('\n', at) < 0 ? source.length : source.indexOf('\n', at);
      else if (longText(comment.slice(2)) === undefined) return undefined;
    } else if (name !== undefined) add('name', name);
    else if (number !== undefined) {
      // Such as `3x`, which is an error.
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
