import type { Connection } from '../driver-types.js';
import { quoteIdentifier, stripComments } from '../sql-text.js';

/** A row of `EXPLAIN`. (https://www.sqlite.org/opcode.html) */
export type Instruction = readonly [address: number, opcode: string, p1: number, p2: number, p3: number, p4: string | null, p5: number];

const TEMP_DATABASE = 1;
/** The `p2` of a `Halt` whose conflict resolution is `FAIL`. */
const ON_ERROR_FAIL = 3;
/** The flag in `p5` of an `OpenWrite` whose table is new, so that `p2` is not a root page. */
const ROOT_IN_REGISTER = 0x10;

const CALLS = /^(Function|PureFunc|AggStep1?)$/;
/** The second instruction in the loop of a recursive `WITH`. It is `Stale` from SQLite 3.55 on. */
const RESETS_ROW = /^(NullRow|Stale)$/;
const OPENS = /^(OpenRead|OpenWrite|ReopenIdx)$/;

const functionsIn = (instructions: readonly Instruction[]): ReadonlySet<string> =>
  new Set(instructions.flatMap(([, opcode, , , , p4]) => (CALLS.test(opcode) ? [String(p4).replace(/\(.*/, '').toLowerCase()] : [])));

/**
 * What SQLite compiles a statement to, including the views, triggers, defaults and foreign key actions that it uses. `EXPLAIN` is the only
 * such report that both drivers offer. Never pass a pragma, which may take effect when it is compiled. Explaining a write sets
 * `changes()` to 0.
 */
export class StatementBytecode {
  readonly #all: readonly Instruction[];

  constructor(
    private readonly db: Connection,
    sql: string,
    values: readonly unknown[] = [],
  ) {
    const explain = db.prepare(`EXPLAIN ${stripComments(sql).replace(/^[\s;]+/, '')}`);
    this.#all = explain.raw().all(...values) as Instruction[];
  }

  /** True if the statement, or a view or trigger that it uses, has a recursive `WITH`. Only its loop starts with these two instructions. */
  get isRecursive(): boolean {
    return this.#all.some(([, opcode], index) => opcode === 'Rewind' && RESETS_ROW.test(this.#all[index + 1]?.[1] ?? ''));
  }

  get writes(): boolean {
    return this.#all.some(([, opcode, , isWrite]) => opcode === 'Transaction' && isWrite !== 0);
  }

  /** True if the statement reads or writes a virtual table of the schema, as opposed to a built-in one such as `json_each`. */
  get usesVirtualTable(): boolean {
    if (this.#all.some(([, opcode]) => opcode === 'VUpdate')) return true;
    const opened = this.#virtualTables;
    const tables = this.db.prepare("SELECT name FROM main.sqlite_schema WHERE type = 'table' AND rootpage = 0").pluck().all();
    return (tables as string[]).some((name) => this.#isAmong(name, opened));
  }

  get functions(): ReadonlySet<string> {
    return functionsIn(this.#all);
  }

  /** The functions that the statement calls outside triggers. */
  get ownFunctions(): ReadonlySet<string> {
    // The instructions of each trigger follow the statement's, and start at address 0 again.
    return functionsIn(this.#all.filter(([address], index) => address === index));
  }

  /** True if a conflict resolution is `FAIL`, which stops the statement but keeps its earlier changes. */
  get mayKeepRowsOnError(): boolean {
    return this.#all.some(
      ([, opcode, , p2, , , p5]) => (opcode.startsWith('Halt') && p2 === ON_ERROR_FAIL) || (opcode === 'VUpdate' && p5 === ON_ERROR_FAIL),
    );
  }

  /** True if the statement reads or writes a temporary table. */
  get opensTemporary(): boolean {
    return this.#roots.some(({ database }) => database === TEMP_DATABASE);
  }

  /** True if the statement changes the temporary schema and no other. Dropping or altering an ordinary table changes both. */
  get changesOnlyTemporary(): boolean {
    const databases = this.#all.flatMap(([, opcode, database]) => (opcode === 'SetCookie' ? [database] : []));
    return databases.length > 0 && databases.every((database) => database === TEMP_DATABASE);
  }

  get #roots(): readonly { readonly database: number; readonly page: number }[] {
    return this.#all.flatMap(([, opcode, p1, p2, p3, , p5]) => {
      if (opcode === 'Clear') return [{ database: p2, page: p1 }];
      return OPENS.test(opcode) && (p5 & ROOT_IN_REGISTER) === 0 ? [{ database: p3, page: p2 }] : [];
    });
  }

  /** Returns a table that the statement reads or writes, among the rows of `sqlite_schema` that meet `condition`. */
  findTable(condition: string): string | undefined {
    const pages = new Set(this.#roots.flatMap(({ database, page }) => (database === 0 ? [page] : [])));
    const tables = this.db.prepare(`SELECT rootpage, tbl_name FROM main.sqlite_schema WHERE ${condition}`).raw().all();
    return (tables as [number, string][]).find(([page]) => pages.has(page))?.[1];
  }

  /** Returns a built-in virtual table that the statement reads, and whose name matches `pattern`. */
  findBuiltInTable(pattern: RegExp): string | undefined {
    const opened = this.#virtualTables;
    if (opened.length === 0) return undefined;
    // The bytecode has only the address of a virtual table, so compare it with that of each candidate. The list of modules includes every
    // `pragma_…` table that this connection has used.
    const modules = this.db.prepare('SELECT name FROM pragma_module_list EXCEPT SELECT lower(name) FROM main.sqlite_schema').pluck().all();
    return (modules as string[]).find((name) => pattern.test(name) && this.#isAmong(name, opened));
  }

  #isAmong(virtualTable: string, addresses: readonly (string | null)[]): boolean {
    const code = new StatementBytecode(this.db, `SELECT * FROM ${quoteIdentifier(virtualTable)}`);
    return code.#virtualTables.some((at) => addresses.includes(at));
  }

  get #virtualTables(): readonly (string | null)[] {
    return this.#all.flatMap(([, opcode, , , , address]) => (opcode === 'VOpen' ? [address] : []));
  }
}
