import { NEWEST_FORMAT } from '../../../../packages/core/src/replication/log/entry.js';
import type { DraftTransaction } from '../../../../packages/core/src/replication/values/managed-state.js';
import { ValueState } from '../../../../packages/core/src/replication/values/value-state.js';

export type Command<State> = (state: State) => unknown;

/** A value in the newest log format, on which a test drafts and applies batches as a replica does. */
export class DraftedState<State> {
  readonly state: ValueState<State>;

  constructor(initial: State) {
    this.state = new ValueState(initial, { hasDefaultResults: true }, () => {});
    this.state.setFormat(NEWEST_FORMAT);
    this.state.declare({ secret: new Uint8Array(32), fields: new Uint8Array(0) }, 0);
  }

  /** Calls `use` in a transaction, which is then rolled back. */
  tentatively<Result>(use: (draft: DraftTransaction) => Result): Result {
    const draft = this.state.beginDraft() as DraftTransaction;
    try {
      return use(draft);
    } finally {
      draft.rollback();
    }
  }

  /** Returns the writes of a batch, and the result or the error of each command. */
  record(draft: DraftTransaction, commands: readonly Command<State>[]): { writes: Uint8Array; outcomes: unknown[] } {
    const outcomes: unknown[] = [];
    const run = (command: Command<State>): void => {
      draft.savepoint();
      try {
        outcomes.push(this.state.runCommand(command));
      } catch (error) {
        draft.rollbackToSavepoint();
        outcomes.push(error);
      }
    };
    const writes = draft.record(() => commands.forEach(run), Number.POSITIVE_INFINITY) as Uint8Array;
    return { writes, outcomes };
  }

  draft(...commands: Command<State>[]): { writes: Uint8Array; outcomes: unknown[] } {
    return this.tentatively((draft) => this.record(draft, commands));
  }

  apply(writes: Uint8Array): void {
    const draft = this.state.beginDraft() as DraftTransaction;
    draft.applyWrites(writes);
    draft.commit();
  }

  /** Drafts and applies a batch, and returns its outcomes. */
  execute(...commands: Command<State>[]): unknown[] {
    const { writes, outcomes } = this.draft(...commands);
    this.apply(writes);
    return outcomes;
  }

  read<Answer>(query: (state: State) => Answer): Answer {
    return this.state.runQuery(query, () => 'of the test');
  }

  restore(chunks: Iterable<Uint8Array>): void {
    const restoring = this.state.restoring();
    for (const chunk of chunks) restoring.add(chunk);
    restoring.finish();
  }

  /** The snapshot of the data, which covers the order of keys, holes and shared objects. */
  get bytes(): string {
    return hexOf(this.state.contents() ?? []);
  }
}

export const hexOf = (chunks: Iterable<Uint8Array>): string => Array.from(chunks, (chunk) => chunk.toHex()).join('');
