/** A quoted text, a comment, a word, or any other character that is not whitespace. A quote or a block comment may be unclosed. */
const TOKEN = /'[^']*'?|"[^"]*"?|`[^`]*`?|\[[^\]]*\]?|--[^\n]*|\/\*[\s\S]*?(?:\*\/|$)|[\w$\u0080-\uffff]+|\S/g;
const TRIGGER_START = /^(explain (query plan )?)?create (temp(orary)? )?trigger\b/;
const KEPT_TOKENS = 7;

export interface ScriptStatement {
  readonly sql: string;
  /** The statement's first tokens, which identify its kind: in lower case, without comments, separated by single spaces. */
  readonly start: string;
}

/** Returns the text that would close a quote or a block comment, or undefined for a complete token. */
const missingEndOf = (token: string): string | undefined => {
  const opening = /^(['"`[]|\/\*)/.exec(token)?.[0];
  if (opening === undefined) return undefined;
  const end = opening === '[' ? ']' : opening === '/*' ? '*/' : opening;
  return token.length >= 2 * end.length && token.endsWith(end) ? undefined : end;
};

/** Splits lines of SQL into statements. A semicolon ends a statement, except in quotes, comments, and the body of a trigger. */
export class StatementSplitter {
  /** The text scanned so far of the SQL statement that no semicolon has ended yet. */
  #scanned = '';
  /** The text of a quote or comment that continues on the next line. */
  #unclosed = '';
  /** The text that will close `#unclosed`. */
  #end = '';
  #firstTokens: string[] = [];
  #lastTokens = ['', ''];

  get isInStatement(): boolean {
    return this.#firstTokens.length > 0 || this.#unclosed !== '';
  }

  /** The length of the statement that no semicolon has ended yet. */
  get pendingChars(): number {
    return this.isInStatement ? this.#scanned.length + this.#unclosed.length : 0;
  }

  /** Returns the statements that this line completes. */
  add(line: string): readonly ScriptStatement[] {
    // Scanning the unclosed text again for each line would take quadratic time.
    if (this.#unclosed !== '' && !line.includes(this.#end)) {
      this.#unclosed += `${line}\n`;
      return [];
    }
    const text = `${this.#unclosed}${line}\n`;
    const statements: ScriptStatement[] = [];
    let from = 0;
    this.#unclosed = '';
    for (const { 0: token, index } of text.matchAll(TOKEN)) {
      const end = missingEndOf(token);
      if (end !== undefined) [this.#unclosed, this.#end] = [token, end];
      else if (token === ';' && !this.#isInTrigger) {
        this.#scanned += text.slice(from, index);
        from = index + 1;
        statements.push(...this.flush());
      } else if (!/^(--|\/\*)/.test(token)) this.#recordToken(token.toLowerCase());
    }
    // Comments between statements are dropped, so that they do not pile up.
    if (this.isInStatement) this.#scanned += text.slice(from, text.length - this.#unclosed.length);
    else this.#scanned = '';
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
