import { RefusedError } from '../../../../errors.js';
import type { CommandBatches } from '../../../../replication/batch-executor.js';
import {
  type Change,
  type ChangedState,
  type Changes,
  type ChangesOptions,
  type CommandBoundary,
  checkedOptions,
  formatPosition,
  type Position,
  readBeginOption,
  readPosition,
} from '../../../../replication/changes.js';
import { QueryError } from '../../../../replication/client.js';
import { type Outcome, readResults } from '../../../../replication/log/batch.js';
import type { ExecutedBatch } from '../../../../replication/log/executed-batches.js';
import { decodeBatches } from '../../../../replication/log/executed-batches.js';
import type { Replica } from '../../../../replication/replica.js';
import type { StateMachineCodecs } from '../../../../replication/state-machine.js';
import { hasResult, outcomeFor, resultIn } from '../../../../replication/values/lossless-results.js';
import type { GivesState } from '../../../../wiring/gives-state.js';
import type { ClientPort } from '../../../../wiring/protocol.js';
import { ChunkAssembler } from '../../../state-transfer/fragments.js';
import type { ChangePage, ChangesRead, ReadChanges } from '../../messages.js';
import { ChangeFeedCursor } from './cursors.js';
import { type ReadCursorPort, ReadCursors } from './read-cursors.js';

/** The node interface that `ChangeFeedClient` needs. */
type ChangeFeedPort = ReadCursorPort<ReadChanges> & Pick<ClientPort, 'logs'>;

/** The means to decode commands and results, and to restore the state if changes have been evicted. */
export interface ChangeDecoder {
  readonly codecs: StateMachineCodecs;
  readonly batches: CommandBatches;
  /** Creates an empty replica. Absent if the state machine's part cannot create a second instance. */
  readonly newReplica?: (() => Replica) | undefined;
}

/** The other group operations that a change reader needs. */
interface GroupOperations extends Pick<GivesState, 'state'> {
  /** Resolves with the end of the log. Everything acknowledged to any client before the call is below it. */
  end(): Promise<number>;
  /**
   * Resolves if the log reaches `slot`. Rejects with `RefusedError`: `BEYOND_THE_LOG` if it does not, or another code if that cannot be
   * determined.
   */
  reaches(slot: number): Promise<void>;
}

type ChangeFeedItem = Change | ChangedState;

/** A slot that no log reaches. A request for it returns an empty page after a delay. */
const UNREACHABLE_SLOT = Number.MAX_SAFE_INTEGER;

/**
 * Client side of the change feed, which streams the commands that a group executes. Each reader fetches a page only after consuming the
 * previous one.
 */
export class ChangeFeedClient {
  readonly #readCursors: ReadCursors<ReadChanges, ChangesRead['found']>;

  constructor(
    private readonly changeFeedPort: ChangeFeedPort,
    private readonly reads: ChangeDecoder,
    private readonly groupOperations: GroupOperations,
  ) {
    this.#readCursors = new ReadCursors(changeFeedPort);
  }

  /** Opens a change feed. Throws `ConfigurationError` (`BAD_OPTION`). */
  read(options: ChangesOptions = {}): Changes {
    const { after, begin } = checkedOptions(options);
    const from = after === undefined ? readBeginOption(begin) : readPosition(after);
    const reading = new ChangeFeedCursor();
    const told = this.#read(reading, from);
    const changes: Changes = {
      next: () => told.next(),
      return: () => {
        this.#end(reading);
        return told.return();
      },
      [Symbol.asyncIterator]: () => changes,
    };
    return changes;
  }

  /** Passes the proposer's reply to its reader. */
  told({ reading, found }: ChangesRead): void {
    reading.settle?.resolve(found);
  }

  /** Fails all readers because the node is stopping. */
  stop(error: Error): void {
    this.#readCursors.stop(error);
  }

  async *#read(
    reading: ChangeFeedCursor,
    from: Position | ReturnType<typeof readBeginOption>,
  ): AsyncGenerator<ChangeFeedItem, void, undefined> {
    try {
      const [log, ...former] = await this.#logs(reading);
      if (log === undefined) return;
      const isGiven = typeof from === 'object';
      if (isGiven && from.log !== log && !former.includes(from.log)) throw otherLog(from.log, log);
      let commandBoundary: CommandBoundary = isGiven ? from : { slot: from === 'first' ? 0 : await this.groupOperations.end(), index: 0 };
      let isChecked = !isGiven;
      let wantsState = from === 'state';
      for (;;) {
        const found = wantsState ? 'forgotten' : await this.#ask(reading, commandBoundary.slot);
        if (found === undefined || reading.isOver) return;
        if (found === 'forgotten') {
          wantsState = false;
          const state = await this.#state(reading, log, commandBoundary.index > 0 ? commandBoundary.slot + 1 : commandBoundary.slot);
          if (state === undefined) return;
          commandBoundary = { slot: state.index + 1, index: 0 };
          yield state;
          continue;
        }
        // Either this learner lags or the position is wrong, so check it against the log.
        if (!isChecked && found.end < commandBoundary.slot) isChecked = await this.#reaches(commandBoundary.slot);
        for (const batch of decodeBatches(found.bytes))
          yield* this.#changesIn(batch, log, batch.slot === commandBoundary.slot ? commandBoundary.index : 0);
        if (found.next > commandBoundary.slot) commandBoundary = { slot: found.next, index: 0 };
      }
    } finally {
      this.#end(reading);
    }
  }

  /** Yields the changes of a batch, starting at command number `first`. */
  *#changesIn({ slot, time, commands: bytes, results }: ExecutedBatch, log: string, first: number): Generator<Change> {
    const { codecs, batches } = this.reads;
    const read = readResults(results);
    const outcomes = 'outcomes' in read ? read.outcomes.map((outcome) => outcomeFor(codecs.result, outcome)) : undefined;
    // Skip a batch that every replica refused, because it may not be decodable here either.
    if (outcomes?.every(isRefused)) return;
    const commands = batches.commands.decodeAll(bytes);
    const values =
      'together' in read
        ? batches.results.decodeAll(read.together)
        : outcomes?.map((outcome) => (hasResult(outcome) ? resultIn(outcome, codecs.result) : undefined));
    const last = outcomes === undefined ? commands.length - 1 : outcomes.findLastIndex((outcome) => !isRefused(outcome));
    for (let i = first; i <= last; i++) {
      const outcome = outcomes?.[i];
      if (outcome !== undefined && isRefused(outcome)) continue;
      // The position after the last command is the start of the next slot, because this slot may be evicted by then.
      const position = formatPosition(log, i < last ? { slot, index: i + 1 } : { slot: slot + 1, index: 0 });
      yield { command: commands[i], result: values?.[i], position, index: slot, time };
    }
  }

  /** Resolves with the log's identifiers once they are known, or with none if the reader ends first. */
  async #logs(reading: ChangeFeedCursor): Promise<readonly string[]> {
    for (;;) {
      const logs = this.changeFeedPort.logs === undefined ? ['log'] : this.changeFeedPort.logs();
      if (logs.length > 0 || (await this.#ask(reading, UNREACHABLE_SLOT)) === undefined) return logs;
    }
  }

  /** Fetches the page of batches executed from `slot` on. Undefined if the reader has ended. */
  async #ask(reading: ChangeFeedCursor, slot: number): Promise<ChangePage | 'forgotten' | undefined> {
    const found = await this.#readCursors.ask(reading, { kind: 'readChanges', reading, slot }, 'soon');
    if (found === 'silent') throw noReplyError();
    return found;
  }

  /** Fetches the state after slot `atLeast - 1` or a later one. Undefined if the reader has ended. */
  async #state(reading: ChangeFeedCursor, log: string, atLeast: number): Promise<ChangedState | undefined> {
    const { codecs, newReplica } = this.reads;
    if (newReplica === undefined)
      throw new RefusedError(
        'CHANGES_FORGOTTEN',
        'the next changes were truncated from the log, and no second state machine instance is available to load a snapshot. Give the group stateMachine(() => …) or state({ … })',
      );
    const replica = newReplica();
    const restoring = replica.restoring();
    const chunkAssembler = new ChunkAssembler();
    for await (const fragment of this.groupOperations.state(atLeast)) {
      if (reading.isOver) return undefined;
      const piece = chunkAssembler.add(fragment);
      if (piece !== undefined) restoring.add(piece);
    }
    restoring.finish();
    const query = (asked: unknown): unknown => {
      const answer = outcomeFor(codecs.answer, replica.query(codecs.query.encode(asked)));
      if (hasResult(answer)) return resultIn(answer, codecs.answer);
      throw new QueryError(utf8.decode(answer.bytes));
    };
    const { next, time } = replica;
    return { state: { query }, position: formatPosition(log, { slot: next, index: 0 }), index: next - 1, time };
  }

  /** Resolves with true if the log is known to reach `slot`. Throws `RefusedError` (`BEYOND_THE_LOG`) if it is known not to. */
  async #reaches(slot: number): Promise<boolean> {
    try {
      await this.groupOperations.reaches(slot);
      return true;
    } catch (error) {
      if (!(error instanceof RefusedError) || error.code !== 'BEYOND_THE_LOG') return false;
      throw new RefusedError(
        'BEYOND_THE_LOG',
        `the position is after slot ${slot - 1}, past the end of the log: it was modified, or the cluster lost data. Pass it exactly as it was returned, or omit it to start over`,
      );
    }
  }

  #end(reading: ChangeFeedCursor): void {
    this.#readCursors.leave(reading, { kind: 'readChanges', reading, slot: undefined });
  }
}

const utf8 = new TextDecoder();

/** Returns true if the command had no effect. */
const isRefused = ({ ok, withheld }: Outcome): boolean => !ok && withheld === undefined;

const noReplyError = (): RefusedError =>
  new RefusedError(
    'UNAVAILABLE',
    'no replica responded to the request for changes: the replicas are down, unreachable, or run an older version of Synod without a change feed. Resume from the last position later',
  );

const otherLog = (given: string, log: string): RefusedError =>
  new RefusedError(
    'OTHER_LOG',
    `the position belongs to ${given}, but this is ${log}: it comes from another group or cluster, or from before a restore from backup. Omit the position to start over`,
  );
