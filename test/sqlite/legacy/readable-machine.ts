import type { DatabaseStore } from '../../../packages/sqlite/dist/database-store.js';
import type { DatabaseDefinition, Db, NamedCall } from '../../../packages/sqlite/dist/legacy/call-types.js';
import { NamedWriteMachine } from '../../../packages/sqlite/dist/legacy/named-write-machine.js';
import { MemoryDatabaseStore } from '../../../packages/sqlite/dist/memory-database-store.js';

type Reads = Readonly<Record<string, (db: Db) => unknown>>;

/** A machine that replays named writes. A test may submit them to it, and inspect its rows with the functions in `reads`. */
export class ReadableMachine extends NamedWriteMachine {
  readonly #reads: Reads;

  constructor(
    versions: readonly [DatabaseDefinition, ...DatabaseDefinition[]],
    reads: Reads,
    store: DatabaseStore = new MemoryDatabaseStore(),
    warn: (message: string) => void = () => {},
  ) {
    super(versions, store, warn);
    this.#reads = reads;
  }

  override validate(): void {}

  override query(query: NamedCall | null): unknown {
    return query === null ? super.query(query) : this.#reads[query[0]]!(this.database.connection as Db);
  }
}
