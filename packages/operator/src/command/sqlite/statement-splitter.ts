/** A quoted text, a comment, a word, or any other character that is not whitespace. A quote or a block comment may be unclosed. */
const TOKEN = /'[^']*'?|"[^"]*"?|`[^`]*`?|\[[^\]]*\]?|--.*|\/\*[\s\S]*?(?:\*\/|$)|[\w$\P{ASCII}]+|\S/gu;
const TRIGGER_START = /^(explain (query plan )?)?create (temp(orary)? )?trigger\b/;
const KEPT_TOKENS = 7;

export interface ScriptStatement {
  readonly sql: string;
  /** The statement's first tokens, which identify its kind: in lower case, without comments, separated by single spaces. */
  readonly start: string;
}

const isUnclosed = (token: string): boolean => {
  if (token.startsWith('/*')) return token.length < 4 || !token.endsWith('*/');
  const [opening = ''] = token;
  return /['"`[]/.test(opening) && (token.length < 2 || !token.endsWith(opening === '[' ? ']' : opening));
};

/** Splits lines of SQL into statements. A semicolon ends a statement, except in quotes, comments, and the body of a trigger. */
export class StatementSplitter {
  /** The text scanned so far of the SQL statement that no semicolon has ended yet. */
  #scanned = '';
  /** The text of a quote or comment that continues on the next line. */
  #unclosed = '';
  #firstTokens: string[] = [];
  #lastTokens = ['', ''];

  get isInStatement(): boolean {
    return this.#firstTokens.length > 0 || this.#unclosed !== '';
  }

  /** Returns the statements that this line completes. */
  add(line: string): readonly ScriptStatement[] {
    const text = `${this.#unclosed}${line}\n`;
    const statements: ScriptStatement[] = [];
    let from = 0;
    this.#unclosed = '';
    for (const { 0: token, index } of text.matchAll(TOKEN)) {
      if (isUnclosed(token)) this.#unclosed = token;
      else if (token === ';' && !this.#isInTrigger) {
        this.#scanned += text.slice(from, index);
        from = index + 1;
        statements.push(...this.flush());
      } else if (!/^(--|\/\*)/.test(token)) this.#recordToken(token.toLowerCase());
    }
    this.#scanned += text.slice(from, text.length - this.#unclosed.length);
    return statements;
  }

  /** Returns the current statement, if there is one, although no semicolon has ended it. */
  flush(): readonly ScriptStatement[] {
    const statements = this.isInStatement ? [{ sql: (this.#scanned + this.#unclosed).trim(), start: this.#firstTokens.join(' ') }] : [];
    [this.#scanned, this.#unclosed, this.#firstTokens, this.#lastTokens] = ['', '', [], ['', '']];
    return statements;
  }

  /**
   * True inside a `CREATE TRIGGER` statement, where a semicolon does not end the statement. Its body ends with `; END`; an `END` after
   * anything else belongs to a `CASE`.
   */
  get #isInTrigger(): boolean {
    return TRIGGER_START.test(this.#firstTokens.join(' ')) && this.#lastTokens.join(' ') !== '; end';
  }

  #recordToken(token: string): void {
    if (this.#firstTokens.length < KEPT_TOKENS) this.#firstTokens.push(token);
    this.#lastTokens = [this.#lastTokens[1] as string, token];
  }
}
