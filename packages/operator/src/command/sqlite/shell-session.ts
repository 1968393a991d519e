import { oneLine } from '@synod/core/internal/text';
import type { AdminResult } from '@synod/sqlite/internal';
import { countText } from '../../text/format.js';
import { type CliError, failure } from '../../view/cli-error.js';
import type { RemoteDatabase } from './remote-database.js';
import { resultLines } from './result-text.js';
import { type ScriptStatement, StatementSplitter } from './statement-splitter.js';

export const DOT_COMMANDS_HELP = `  .tables          lists the tables and views
  .schema [TABLE]  shows the SQL of the schema
  .help            shows this list
  .quit            leaves the shell, as does Ctrl-D`;

const BEGIN = /^begin( (deferred|immediate|exclusive))?( transaction)?$/;
const COMMIT = /^(commit|end)( transaction)?$/;
const ROLLBACK = /^rollback( transaction)?$/;
const FOREIGN_KEYS = /^pragma foreign_keys [=(] ['"]?(?:(on|1|true|yes)|off|0|false|no)['"]?( \))?$/;

/** Where a session writes. `note` is for remarks that only a person at a terminal needs. */
export interface ShellOutput {
  readonly isJson: boolean;
  print(line: string): void;
  note(line: string): void;
}

const misuse = (message: string): CliError => failure(message, 'SQLITE_MISUSE');

/**
 * Executes the lines of a shell. It queues the statements between `BEGIN` and `COMMIT` and sends them together, because a transaction that
 * waits for input would block every writer of the cluster.
 */
export class ShellSession {
  hasQuit = false;
  readonly #splitter = new StatementSplitter();
  #transaction: { readonly statements: string[]; chars: number } | undefined;
  #foreignKeys = true;

  constructor(
    private readonly remote: RemoteDatabase,
    private readonly output: ShellOutput,
  ) {}

  get prompt(): string {
    const name = `${oneLine(this.remote.info.name)}${this.#transaction === undefined ? '' : '*'}`;
    return `${this.#splitter.isInStatement ? '...'.padStart(name.length) : name}> `;
  }

  /**
   * Executes one line of shell input: a dot command, or the SQL statements that the line completes. Throws `CliError` at the first
   * statement that fails, and skips the rest of the line.
   */
  async addLine(line: string): Promise<void> {
    if (!this.#splitter.isInStatement && line.trimStart().startsWith('.')) return this.#runDotCommand(line.trim().replace(/;$/, ''));
    try {
      for (const statement of this.#splitter.add(line)) await this.#run(statement);
    } catch (error) {
      this.discardStatement();
      throw error;
    }
  }

  /** Throws `CliError` if the unfinished statement is already too large. The input must end then, or the statement's rest would run. */
  checkPendingSize(): void {
    this.#checkSize(this.#splitter.pendingChars);
  }

  discardStatement(): void {
    this.#splitter.flush();
  }

  /** Runs a last statement that has no semicolon. Throws `CliError` if a transaction is still open. */
  async end(): Promise<void> {
    for (const statement of this.#splitter.flush()) await this.#run(statement);
    if (this.#transaction !== undefined) throw misuse('the input ended without COMMIT, so nothing after BEGIN was executed');
  }

  async #run({ sql, start }: ScriptStatement): Promise<void> {
    const transaction = this.#transaction;
    if (BEGIN.test(start)) {
      if (transaction !== undefined) throw misuse('a transaction is already open; end it with COMMIT or ROLLBACK');
      this.#transaction = { statements: [], chars: 0 };
      return this.output.note('statements are queued, and run at COMMIT');
    }
    if (COMMIT.test(start) || ROLLBACK.test(start)) {
      if (transaction === undefined) throw misuse('no transaction is open; start one with BEGIN');
      this.#transaction = undefined;
      return COMMIT.test(start) ? this.#execute(transaction.statements) : undefined;
    }
    if (transaction === undefined) {
      // Reject SAVEPOINT outside a transaction. In SQLite it would open one, so the user would expect that later statements can be rolled
      // back.
      if (start.startsWith('savepoint ')) throw misuse('a savepoint needs a transaction; start one with BEGIN');
      const setting = FOREIGN_KEYS.exec(start);
      if (setting === null) return this.#execute([sql]);
      this.#foreignKeys = setting[1] !== undefined;
      return;
    }
    // Queue the statement until COMMIT. A transaction that grows too large stays open after the error, so that its later statements are not
    // committed one by one.
    transaction.chars += sql.length;
    transaction.statements.push(sql);
    this.#checkSize(transaction.chars);
  }

  #checkSize(chars: number): void {
    const { maxBytes } = this.remote.info;
    if (chars > maxBytes)
      throw failure(`a transaction may have ${maxBytes} bytes; split it, or use "synod sqlite import"`, 'SQLITE_TOOBIG');
  }

  async #execute(statements: readonly string[]): Promise<void> {
    this.#checkSize(statements.reduce((sum, { length }) => sum + length, 0));
    this.#print(await this.remote.execute(statements, this.#foreignKeys));
  }

  #print(results: readonly AdminResult[]): void {
    const { isJson, print, note } = this.output;
    for (const result of results) {
      for (const line of isJson ? [JSON.stringify(result)] : resultLines(result)) print(line);
      if (result.rowsAffected > 0) note(`rows changed: ${countText(result.rowsAffected)}`);
    }
    if (results.some(({ isTruncated }) => isTruncated))
      throw failure(
        'the statements succeeded, but their output was cut off at 16 MiB; add a LIMIT, or use "synod sqlite export"',
        'RESULT_TRUNCATED',
      );
  }

  async #runDotCommand(line: string): Promise<void> {
    const [command, table] = line.split(/\s+(.*)/);
    if (command === '.quit' || command === '.exit') this.hasQuit = true;
    else if (command === '.help') this.output.print(DOT_COMMANDS_HELP);
    else if (command === '.tables') await this.#printSchema('name', "type IN ('table', 'view') ORDER BY name");
    else if (command === '.schema')
      await this.#printSchema(
        "sql || ';' AS sql",
        table === undefined ? '1' : `tbl_name = '${table.replaceAll("'", "''")}' COLLATE NOCASE`,
      );
    else throw misuse(`there is no command ${command}; .help lists the commands`);
  }

  async #printSchema(column: string, condition: string): Promise<void> {
    // The pattern is spelled `[_]synod` because the node rejects SQL that contains the reserved prefix `_synod`, even in a string literal.
    const isUserObject = "sql IS NOT NULL AND name NOT GLOB 'sqlite_*' AND name NOT GLOB '[_]synod*'";
    const results = await this.remote.execute([`SELECT ${column} FROM sqlite_schema WHERE ${isUserObject} AND ${condition}`]);
    if (this.output.isJson) return this.#print(results);
    for (const [text] of results.flatMap(({ rows }) => rows))
      for (const line of String(text).split(/\r?\n/)) this.output.print(oneLine(line.replaceAll('\t', '  ')));
  }
}
