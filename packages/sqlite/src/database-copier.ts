import type { ApplyProgress } from './apply-progress.js';
import type { Connection } from './driver-types.js';
import { connect } from './load-driver.js';
import { MetadataTable } from './metadata-table.js';
import type { StatementRunner } from './statement-runner.js';
import type { WriteTurnState } from './statements/write-turn-state.js';

/** Pages that replace those of a database in a snapshot, by page number. */
export type PageOverlay = ReadonlyMap<number, Uint8Array>;

/**
 * The effect of the uncommitted entries from slot `committedNext` on. While a draft is open, they have changed nothing but the write turn.
 */
interface PendingProgress {
  readonly committedNext: number;
  readonly turn: WriteTurnState;
}

/** The members of `Database` that its copier needs. They are documented there. */
interface Host {
  readonly connection: Connection;
  readonly runner: StatementRunner;
  readonly progress: ApplyProgress;
  readonly pageBytes: number;
  readonly base: number;
  readonly failure: unknown;
  turn: WriteTurnState;
  endTransaction(): void;
  begin(): void;
  tryCommit(): boolean;
}

const TABLES_SQL = "SELECT name, sql, rootpage FROM main.sqlite_schema WHERE name IN ('_synod', '_synod_metadata')";

/**
 * Captures the applied state of a database for checkpoints and snapshots. A commit would roll back an open draft, so the copy then gets the
 * log position and the write turn separately.
 */
export class DatabaseCopier {
  /** The committed contents of an in-memory database, kept from a snapshot that rolled a draft back until the next write. */
  #image: { readonly base: number; readonly bytes: Uint8Array } | undefined;

  constructor(private readonly db: Host) {}

  /** Present while a draft is open. A checkpoint then stores this instead of committing. */
  get pendingProgress(): PendingProgress | undefined {
    return this.#hasDraft ? { committedNext: this.db.progress.committedNext, turn: this.db.turn } : undefined;
  }

  /** Advances a newly opened database to the slot `next` of a checkpoint, if it lacks only the checkpoint's pending progress. */
  applyPendingProgress({ committedNext, turn }: PendingProgress, next: number): void {
    const { db } = this;
    if (db.progress.next !== committedNext || committedNext >= next) return;
    db.begin();
    db.turn = turn;
    db.progress.markApplied(next - 1);
    db.tryCommit();
  }

  /** Prepares the file to be copied to another node, and returns the pages that the copy must replace. */
  prepareFile(): PageOverlay {
    return this.#pendingProgressPages() ?? this.#commit();
  }

  /** Returns the committed bytes of an in-memory database. Of the calls between two writes, only the first rolls a draft back. */
  serialize(): Uint8Array {
    const [{ db }, image, hasDraft] = [this, this.#image, this.#hasDraft];
    const overlay = image?.base === db.base ? this.#pendingProgressPages() : undefined;
    if (image !== undefined && overlay !== undefined) {
      const bytes = Buffer.from(image.bytes);
      for (const [page, contents] of overlay) bytes.set(contents, (page - 1) * db.pageBytes);
      return bytes;
    }
    this.#commit();
    const bytes = db.connection.serialize();
    if (hasDraft) this.#image = { base: db.base, bytes };
    return bytes;
  }

  onCommit(): void {
    if (this.#image?.base !== this.db.base) this.#image = undefined;
  }

  get #hasDraft(): boolean {
    return this.db.runner.drafts.isOpen && this.db.failure === undefined;
  }

  /** Commits, and records which commands are still to be replayed. No page then needs replacing. */
  #commit(): PageOverlay {
    this.db.endTransaction();
    if (!this.db.progress.isPositionStored) this.db.progress.writePosition();
    return new Map();
  }

  /**
   * While a draft is open, returns the pages that a commit of the log position and the write turn would write. Each of their tables is a
   * single page that refers to no other, so SQLite can build it in a scratch database. Returns undefined if one needs more.
   */
  #pendingProgressPages(): PageOverlay | undefined {
    if (!this.#hasDraft) return undefined;
    const { connection, pageBytes, progress, turn } = this.db;
    const tables = connection.prepare(TABLES_SQL).raw().all() as [name: string, sql: string, page: number][];
    const scratch = connect(':memory:');
    try {
      scratch.pragma(`page_size = ${pageBytes}`);
      for (const [, sql] of tables) scratch.exec(sql);
      for (const [name] of tables)
        for (const row of connection.prepare(`SELECT * FROM main.${name}`).raw().all() as unknown[][])
          scratch.prepare(`INSERT INTO ${name} VALUES (${row.map(() => '?').join()})`).run(...row);
      scratch.prepare('UPDATE _synod SET next = ?, come = ?').run(progress.next, progress.position);
      new MetadataTable(scratch).set('turn', turn);
      // The first page holds the schema. Freed pages still count, so this also detects a table that was larger before the update.
      const bytes = scratch.serialize();
      if (bytes.length !== (1 + tables.length) * pageBytes) return undefined;
      return new Map(tables.map(([, , page], i) => [page, bytes.subarray((i + 1) * pageBytes, (i + 2) * pageBytes)]));
    } finally {
      scratch.close();
    }
  }
}
