import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, truncateSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type StateMachinePlace, stateMachineSuite, type TestRunner } from '@synod/core/testing';
import { from, lastValueFrom } from 'rxjs';
import type { DatabaseStore } from '../../packages/sqlite/dist/database-store.js';
import { DirectoryStore } from '../../packages/sqlite/dist/directory-store.js';
import type { EncodedReply, Reply } from '../../packages/sqlite/dist/encoded-reply.js';
import type { DatabaseDefinition, Db, NamedCall } from '../../packages/sqlite/dist/legacy/call-types.js';
import { NamedWriteMachine } from '../../packages/sqlite/dist/legacy/named-write-machine.js';
import { MemoryDatabaseStore } from '../../packages/sqlite/dist/memory-database-store.js';
import type { SqlLogEntry } from '../../packages/sqlite/dist/statements/entry.js';

// A test runs this file in Node.js without a compiler, so it imports no other test file.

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

type Machine = ReadableMachine;
type Place = StateMachinePlace<NamedCall | SqlLogEntry, EncodedReply | Reply, NamedCall | null, unknown>;

const RULES: readonly [DatabaseDefinition] = [
  {
    version: 1,
    migrate: `
      CREATE TABLE seats (seat TEXT PRIMARY KEY, who TEXT NOT NULL, at TEXT NOT NULL DEFAULT CURRENT_TIMESTAMP, chance INTEGER NOT NULL DEFAULT (random()));
      CREATE TABLE log (id INTEGER PRIMARY KEY AUTOINCREMENT, what TEXT NOT NULL);
      CREATE TRIGGER logged AFTER INSERT ON seats BEGIN INSERT INTO log (what) VALUES (new.seat || strftime('%f')); END;`,
    write: {
      book: (db, { seat, who }: { seat: string; who: string }) =>
        db.prepare('INSERT INTO seats (seat, who) VALUES (?, ?)').run(seat, who).changes,
      leave: (db, who: string) => db.prepare('DELETE FROM seats WHERE who = ?').run(who).changes,
      // These counters must not reflect the previous call, which a restarted node has not executed.
      last: (db) => db.prepare('SELECT last_insert_rowid(), changes()').raw().get(),
      half: (db, seat: string) => {
        db.prepare('DELETE FROM seats').run();
        throw new Error(`no ${seat}`);
      },
    },
  },
];

const READS = {
  all: (db: Db) =>
    [db.prepare('SELECT * FROM seats ORDER BY seat').all(), db.prepare('SELECT * FROM log').all()].map((rows) => JSON.stringify(rows)),
};

const COMMANDS: readonly NamedCall[] = [
  ...[...'abcdef'].map((seat): NamedCall => ['book', { seat, who: seat < 'd' ? 'ada' : 'ben' }]),
  ...(['last', 'half', 'leave'] as const).map((name): NamedCall => [name, 'ada']),
  ['book', { seat: 'a', who: 'cleo' }],
  ['leave', 'ben'],
  ['book', { seat: 'z', who: 'x'.repeat(9000) }],
  ['leave', 'x'.repeat(9000)],
];

/** Returns the size of a WAL, and the salt that distinguishes it from the next WAL. */
const walOf = (path: string): { readonly salt: string; readonly size: number } =>
  existsSync(path) && statSync(path).size > 0
    ? { salt: readFileSync(path).subarray(16, 24).toString('hex'), size: statSync(path).size }
    : { salt: '', size: 0 };

/** A machine's directory. A crash copies its files, and a power cut also truncates the unsynced parts of the WAL and of a received file. */
class RealPlace implements Place {
  readonly #root = mkdtempSync(join(tmpdir(), 'synod-sqlite-'));
  #incarnation = 0;
  #machine: Machine | undefined;
  /** The durable part of each database file's WAL. */
  readonly #synced = new Map<string, ReturnType<typeof walOf>>();

  get #path(): string {
    return join(this.#root, `${this.#incarnation}`);
  }

  open(): Machine {
    const machine = new ReadableMachine(RULES, READS, new DirectoryStore(this.#path));
    this.#machine = machine;
    const { onDisk } = machine;
    if (onDisk === undefined) throw new Error('it is not on disk');
    const [checkpoint, sync] = [onDisk.checkpoint.bind(onDisk), onDisk.sync?.bind(onDisk)];
    let became: () => unknown = () => {};
    onDisk.checkpoint = () => {
      const pieces = [...checkpoint()];
      const file = Buffer.from(pieces[0] as Uint8Array)
        .toString()
        .split(' ')[2] as string;
      const wal = walOf(join(this.#path, `${file}.sqlite-wal`));
      became = () => this.#synced.set(`${file}.sqlite`, wal);
      return pieces;
    };
    onDisk.sync = async () => {
      const durable = became;
      await lastValueFrom(from(sync?.() ?? []), { defaultValue: undefined });
      durable();
    };
    return machine;
  }

  crash(how: 'kill' | 'power cut'): void {
    const before = this.#path;
    this.#incarnation++;
    if (existsSync(before)) cpSync(before, this.#path, { recursive: true });
    this.#machine?.onDisk?.close();
    rmSync(before, { recursive: true, force: true });
    const files = how === 'kill' || !existsSync(this.#path) ? [] : readdirSync(this.#path).filter((name) => name.endsWith('.sqlite'));
    for (const name of files) {
      const [file, synced] = [join(this.#path, name), this.#synced.get(name)];
      const wal = `${file}-wal`;
      if (existsSync(wal)) truncateSync(wal, walOf(wal).salt === synced?.salt ? synced.size : 0);
      if (synced === undefined) truncateSync(file, statSync(file).size / 2);
    }
  }

  remove(): void {
    rmSync(this.#root, { recursive: true, force: true });
  }
}

const subject = { commands: COMMANDS as readonly (NamedCall | SqlLogEntry)[], queries: [['all']] as readonly (NamedCall | null)[] };

/** Registers the state machine conformance suite for databases on disk and in memory, with the installed driver. */
export const databaseSuites = (runner: TestRunner): void => {
  stateMachineSuite(runner, { ...subject, name: 'of a database on disk', create: () => new RealPlace() });
  stateMachineSuite(runner, {
    ...subject,
    name: 'of a database in memory',
    create: () => ({ open: () => new ReadableMachine(RULES, READS), crash: () => {}, remove: () => {} }),
  });
};
