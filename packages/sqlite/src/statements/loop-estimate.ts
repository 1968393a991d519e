import type { Connection, Statement } from '../driver-types.js';
import { MAX_RECURSION_STEPS } from '../recursion-limit.js';
import { quoteIdentifier } from '../sql-text.js';
import type { Instruction } from './bytecode.js';

/** Max number of loop iterations that a statement may need on the event loop. They take about half a second. */
const MAX_ITERATIONS = 10_000_000;
/** Tables are counted only up to `counted` rows, which is cheap. A larger one is assumed to have `assumed` rows. */
const TABLE_ROWS = { counted: 10_000, assumed: 1_000_000 };
/** The assumed number of rows that a virtual table returns. */
const VIRTUAL_TABLE_ROWS = 1000;

/** A loop over the table or index with a root `page`, or over a number of generated `rows`. A scan has no key that narrows it down. */
type Loop = { readonly isScan: boolean } & ({ readonly page: number } | { readonly rows: number });
/** Loops that run inside each other, outermost first. */
type Nest = readonly Loop[];

const longer = (a: Nest, b: Nest = []): Nest => (a.length > b.length ? a : b);

/** Finds the nests of one program: a statement or a trigger. `outer` is the nest that calls it. (https://www.sqlite.org/opcode.html) */
const analyze = (program: readonly Instruction[], outer: Nest) => {
  const result = { nests: [] as Nest[], aroundTriggers: outer, stopsAtLimit: false };
  /** The jumps back to each address, outermost first, and the last `Return` through each register. */
  const [backEdges, returns] = [new Map<number, Instruction[]>(), new Map<number, number>()];
  for (const instruction of program) {
    const [address, opcode, p1, p2] = instruction;
    if (/^(Next|Prev|SorterNext|VNext)$/.test(opcode) && p2 <= address) backEdges.set(p2, [instruction, ...(backEdges.get(p2) ?? [])]);
    if (opcode === 'Return') returns.set(p1, address);
  }
  const pages = new Map<number, number>();
  /** The nest that fills each temporary table or coroutine, and so bounds its rows. */
  const producers = new Map<string, Nest>();
  const subroutines = new Map<number, { readonly last: number; readonly nest: Nest }>();
  let scopes = [{ last: Number.POSITIVE_INFINITY, nest: outer }];
  const current = (): Nest => scopes.at(-1)?.nest ?? outer;
  const enter = (last: number, loops: Nest): void => {
    scopes.push({ last, nest: [...current(), ...loops] });
    result.nests.push(current());
  };
  const produce = (key: string): void => void producers.set(key, longer(current(), producers.get(key)));
  // Copy the loops, so that a second use of the same temporary table counts again.
  const consume = (key: string): Nest => (producers.get(key) ?? []).flatMap((loop) => (current().includes(loop) ? [] : [{ ...loop }]));

  for (const [address, opcode, p1, p2, p3] of program) {
    scopes = scopes.filter(({ last }) => last >= address);
    const subroutine = subroutines.get(address);
    if (subroutine !== undefined) scopes.push(subroutine);
    for (const [last, edge, cursor] of backEdges.get(address) ?? []) {
      const page = pages.get(cursor);
      if (edge === 'VNext') enter(last, [{ rows: VIRTUAL_TABLE_ROWS, isScan: current().filter((loop) => 'rows' in loop).length > 1 }]);
      // The loop of an index lookup starts with the comparison that ends it.
      else enter(last, page === undefined ? consume(`cursor ${cursor}`) : [{ page, isScan: !/^Idx[GL][TE]$/.test(opcode) }]);
    }
    const nextOpcode = program[address + 1]?.[1];
    if (/^(OpenRead|OpenWrite|ReopenIdx)$/.test(opcode) && p3 === 0) pages.set(p1, p2);
    else if (/^(Insert|IdxInsert|SorterInsert)$/.test(opcode)) produce(`cursor ${p1}`);
    else if (opcode === 'OpenDup') producers.set(`cursor ${p1}`, producers.get(`cursor ${p2}`) ?? []);
    else if (opcode === 'RowSetAdd' || (opcode === 'Yield' && p2 === 0)) produce(`register ${p1}`);
    else if (opcode === 'RowSetRead' || (opcode === 'Yield' && p2 > address)) enter(p2 - 1, consume(`register ${p1}`));
    else if (opcode === 'Once') scopes.push({ last: p2 - 1, nest: outer });
    else if (opcode === 'Gosub') subroutines.set(p2, { last: returns.get(p1) ?? p2, nest: longer(current(), subroutines.get(p2)?.nest) });
    else if (opcode === 'Program') result.aroundTriggers = longer(current(), result.aroundTriggers);
    else if (opcode === 'ResultRow') result.stopsAtLimit ||= nextOpcode === 'DecrJumpZero' && current().length > 0;
    else if (opcode === 'Rewind' && nextOpcode === 'NullRow') {
      // This is a recursive query. In a view, a trigger or a schema change, it lacks the limit on its steps.
      const isLimited = program.slice(address, p2).some(([, , , , , p4]) => String(p4).startsWith('_synod_step('));
      enter(p2 - 1, [{ rows: isLimited ? MAX_RECURSION_STEPS : Number.POSITIVE_INFINITY, isScan: true }]);
    }
  }
  return result;
};

const hasInnerScan = (nest: Nest): boolean =>
  nest.some((loop, depth) => (depth > 0 && loop.isScan) || ('rows' in loop && loop.rows === Number.POSITIVE_INFINITY));

/** True for index lookups inside a table scan. Each may match most of its table. */
const isIndexedJoin = ([first, ...inner]: Nest): boolean => first?.isScan === true && 'page' in first && inner.length > 0;

/**
 * Estimates from a statement's bytecode whether it may take far longer than one scan of its tables. Neither driver can interrupt a
 * statement, so such a one must first run in a process that can be killed.
 */
export class LoopEstimate {
  readonly #nests: Nest[] = [];
  readonly #counters = new Map<number, Statement | undefined>();

  /** `programs` are the instructions of the statement and of each of its triggers. */
  constructor(
    private readonly db: Connection,
    programs: readonly (readonly Instruction[])[],
  ) {
    let outer: Nest = [];
    for (const program of programs) {
      const { nests, aroundTriggers, stopsAtLimit } = analyze(program, outer);
      this.#nests.push(...nests.filter((nest) => hasInnerScan(nest) || (isIndexedJoin(nest) && !stopsAtLimit)));
      outer = aroundTriggers;
    }
  }

  /** Judges by the current sizes of the tables. With `trustsIndexes`, a join is assumed to be fast if it has an index. */
  mayRunLong(trustsIndexes: boolean): boolean {
    return this.#nests.some(
      (nest) =>
        (!trustsIndexes || hasInnerScan(nest)) &&
        nest.reduce((product, loop) => product * ('rows' in loop ? loop.rows : this.#rowsAt(loop.page)), 1) > MAX_ITERATIONS,
    );
  }

  #rowsAt(page: number): number {
    if (!this.#counters.has(page)) {
      const table = this.db.prepare('SELECT tbl_name FROM main.sqlite_schema WHERE rootpage = ?').pluck().get(page) as string | undefined;
      const sql = table && `SELECT count(*) FROM (SELECT 1 FROM main.${quoteIdentifier(table)} LIMIT ${TABLE_ROWS.counted})`;
      this.#counters.set(page, sql ? this.db.prepare(sql).pluck() : undefined);
    }
    const rows = (this.#counters.get(page)?.get() as number | undefined) || 1;
    return rows < TABLE_ROWS.counted ? rows : TABLE_ROWS.assumed;
  }
}
