/** Backslash escapes within double quotes. A backslash before any other character yields that character. */
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', b: '\b', a: '\x07' };

/**
 * Splits an inline command into arguments, with Redis's quoting rules: `SET k "two words\n"`, `SET k 'it\'s'`. Returns undefined if a quote
 * is not closed, or if a closing quote is not at the end of its argument.
 */
export const splitInlineCommand = (line: string): string[] | undefined => {
  const words: string[] = [];
  let at = 0;
  const skipSpace = (): void => {
    while (/\s/.test(line[at] ?? '')) at++;
  };
  for (skipSpace(); at < line.length; skipSpace()) {
    let word = '';
    while (at < line.length && !/\s/.test(line[at]!)) {
      const quote = line[at++]!;
      if (quote !== '"' && quote !== "'") {
        word += quote;
        continue;
      }
      const end = endOfQuoted(line, at, quote);
      if (end === undefined || /\S/.test(line[end + 1] ?? '')) return undefined;
      word += unescaped(line.slice(at, end), quote);
      at = end + 1;
    }
    words.push(word);
  }
  return words;
};

const endOfQuoted = (line: string, from: number, quote: string): number | undefined => {
  for (let at = from; at < line.length; at++) {
    if (line[at] === quote) return at;
    if (line[at] === '\\' && (quote === '"' || line[at + 1] === "'")) at++;
  }
  return undefined;
};

const unescaped = (text: string, quote: string): string =>
  quote === "'"
    ? text.replaceAll("\\'", "'")
    : text.replace(/\\(?:x([0-9a-fA-F]{2})|([\s\S]))/g, (_all, hex: string | undefined, char: string) =>
        hex === undefined ? (ESCAPES[char] ?? char) : String.fromCharCode(Number.parseInt(hex, 16)),
      );
