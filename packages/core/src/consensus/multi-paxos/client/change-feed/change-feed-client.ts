import { RefusedError } from '../../../../errors.js';
import { withLinkedFrames } from '../../../../replication/bug-stacks.js';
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
} from '../../../../replication/change-feed-types.js';
import { QueryError } from '../../../../replication/client-types-and-errors.js';
import { closableIterator } from '../../../../replication/closable-iterator.js';
import type { CommandBatches } from '../../../../replication/executor.js';
import { type Outcome, readResults } from '../../../../replication/log/batch-encoding.js';
import { decodeBatches, type ExecutedBatch, isMigrationMarker } from '../../../../replication/log/executed-batch-codec.js';
import type { Replica } from '../../../../replication/replica.js';
import type { StateMachineCodecs } from '../../../../replication/state-machine.js';
import { hasResult, outcomeFor, resultIn } from '../../../../replication/values/lossless-results.js';
import type { GivesState } from '../../../../storage/snapshot-stream-interface.js';
import type { ClientPort } from '../../../../wiring/protocol.js';
import { ChunkAssembler } from '../../../state-transfer/chunk-assembler.js';
import { ChangeFeedCursor } from '../../messages/cursors.js';
import { Kind } from '../../messages/kinds.js';
import type { ChangePage, ChangePageRead, ReadChanges } from '../../messages.js';
import { MigrationReporter } from './migration-reporter.js';
import { type ReadCursorPort, ReadCursors } from './read-cursors.js';

type ChangeFeedPort = ReadCursorPort<ReadChanges> & Pick<ClientPort, 'logs' | 'now'>;

/**
 * What a change feed needs to decode commands and results, and to load a snapshot of the state if the requested changes are no longer
 * stored.
 */
export interface ChangeDecoder {
  readonly codecs: StateMachineCodecs;
  readonly batches: CommandBatches;
  /** Creates an empty replica into which a snapshot can be loaded. Absent if the state machine cannot be instantiated a second time. */
  readonly newReplica?: (() => Replica) | undefined;
}

/** What a change-feed reader needs from its group besides the changes: reading the whole state, and finding where the log ends. */
interface GroupOperations extends Pick<GivesState, 'state'> {
  /** Resolves with the end of the log. Everything acknowledged to any client before the call is below it. */
  logEnd(): Promise<number>;
  /**
   * Resolves if the log reaches `slot`. Rejects with `RefusedError`: `BEYOND_THE_LOG` if it does not, or another code if that cannot be
   * determined.
   */
  awaitSlot(slot: number): Promise<void>;
}

type ChangeFeedItem = Change | ChangedState;

/** A slot that no log reaches. A request for it returns an empty page after the long-poll timeout, which `#awaitLogIds` uses as a pause. */
const UNREACHABLE_SLOT = Number.MAX_SAFE_INTEGER;

/**
 * Client side of the change feed, which streams the commands that a group executes. Each reader fetches a page only after consuming the
 * previous one.
 */
export class ChangeFeedClient {
  readonly #readCursors: ReadCursors<ReadChanges, ChangePageRead['found']>;

  constructor(
    private readonly changeFeedPort: ChangeFeedPort,
    private readonly decoder: ChangeDecoder,
    private readonly groupOperations: GroupOperations,
  ) {
    this.#readCursors = new ReadCursors(changeFeedPort);
  }

  /** Opens a change feed. Throws `ConfigurationError` (`BAD_OPTION`). */
  read(options: ChangesOptions = {}): Changes {
    const { after, begin, states = begin === 'state' } = checkedOptions(options);
    const from = after === undefined ? readBeginOption(begin) : readPosition(after);
    const reading = new ChangeFeedCursor(states);
    const iterator = this.#read(reading, from);
    return closableIterator({
      next: () => iterator.next(),
      return: () => {
        this.#closeCursor(reading);
        return iterator.return();
      },
    });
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
      const [log, ...former] = await this.#awaitLogIds(reading);
      if (log === undefined) return;
      const hasPosition = typeof from === 'object';
      if (hasPosition && from.log !== log && !former.includes(from.log)) throw otherLogError(from.log, log);
      let commandBoundary: CommandBoundary = hasPosition
        ? from
        : { slot: from === 'first' ? 0 : await this.groupOperations.logEnd(), index: 0 };
      let isChecked = !hasPosition;
      let wantsState = from === 'state';
      const migration = new MigrationReporter(from, this.changeFeedPort, (atLeast) => this.#fetchState(reading, log, atLeast));
      for (;;) {
        if (reading.acceptsStates && migration.isPending) yield* migration.yieldStateAt(commandBoundary);
        const found = wantsState ? 'forgotten' : await this.#fetchPage(reading, commandBoundary.slot);
        if (found === undefined || reading.isOver) return;
        if (found === 'forgotten') {
          if (!reading.acceptsStates) throw forgottenError(commandBoundary.slot);
          wantsState = false;
          const state = await this.#fetchState(reading, log, commandBoundary.index > 0 ? commandBoundary.slot + 1 : commandBoundary.slot);
          if (state === undefined) return;
          commandBoundary = { slot: state.index + 1, index: 0 };
          migration.stateDelivered();
          yield state;
          continue;
        }
        // The reader's position is beyond the log of the learner that replied. Either that learner lags or the position is invalid, so
        // check whether the group's log reaches the position.
        if (!isChecked && found.end < commandBoundary.slot) isChecked = await this.#hasReachedSlot(commandBoundary.slot);
        for (const batch of decodeBatches(found.bytes)) {
          const index = batch.slot === commandBoundary.slot ? commandBoundary.index : 0;
          if (reading.acceptsStates && migration.isPending) yield* migration.yieldStateAt({ slot: batch.slot, index });
          if (reading.isOver) return;
          migration.read(isMigrationMarker(batch));
          yield* this.#changesIn(batch, log, index, migration.isPending);
        }
        if (found.next > commandBoundary.slot) commandBoundary = { slot: found.next, index: 0 };
      }
    } finally {
      this.#closeCursor(reading);
    }
  }

  /** Yields the changes of a batch, starting at command number `first`. `needsState` is stored in their positions. */
  *#changesIn(
    { slot, index = slot, time, commands: bytes, results }: ExecutedBatch,
    log: string,
    first: number,
    needsState: boolean,
  ): Generator<Change> {
    const { codecs, batches } = this.decoder;
    const read = readResults(results);
    const outcomes = 'outcomes' in read ? read.outcomes.map((outcome) => outcomeFor(codecs.result, outcome)) : undefined;
    // Skip a batch whose commands were all refused and had no effect. Its payload may be undecodable, here as on the replicas.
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
      // After a batch's last command, point the resume position at the next slot: learners may have discarded this one when the reader
      // resumes.
      const position = formatPosition(log, i < last ? { slot, index: i + 1 } : { slot: slot + 1, index: 0 }, needsState);
      yield { command: commands[i], result: values?.[i], position, index, time };
    }
  }

  /**
   * Resolves with the ids that change-feed positions use for this log, current one first, once they are known. Resolves with an empty list
   * if the reader ends first.
   */
  async #awaitLogIds(reading: ChangeFeedCursor): Promise<readonly string[]> {
    for (;;) {
      const logs = this.changeFeedPort.logs === undefined ? ['log'] : this.changeFeedPort.logs();
      if (logs.length > 0 || (await this.#fetchPage(reading, UNREACHABLE_SLOT)) === undefined) return logs;
    }
  }

  /** Fetches the page of batches executed from `slot` on. Undefined if the reader has ended. */
  async #fetchPage(reading: ChangeFeedCursor, slot: number): Promise<ChangePage | 'forgotten' | undefined> {
    const found = await this.#readCursors.request(reading, { kind: Kind.readChanges, reading, slot }, 'soon');
    if (found === 'silent') throw noReplyError();
    return found;
  }

  /**
   * Fetches a snapshot of the state that includes all slots below `atLeast`, as the feed's starting point or in place of changes that are
   * no longer stored. Undefined if the reader has ended.
   */
  async #fetchState(reading: ChangeFeedCursor, log: string, atLeast: number): Promise<ChangedState | undefined> {
    const { codecs, newReplica } = this.decoder;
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
      const chunk = chunkAssembler.add(fragment);
      if (chunk !== undefined) restoring.add(chunk);
    }
    restoring.finish();
    const query = (request: unknown): unknown => {
      const answer = outcomeFor(codecs.answer, replica.query(codecs.query.encode(request)));
      if (hasResult(answer)) return resultIn(answer, codecs.answer);
      throw withLinkedFrames(new QueryError(utf8.decode(answer.bytes)), answer.bytes);
    };
    const { next, time } = replica;
    const position = formatPosition(log, { slot: next, index: 0 });
    return { state: { query }, command: undefined, result: undefined, position, index: next - 1, time };
  }

  /** Resolves with true if the log is known to reach `slot`. Throws `RefusedError` (`BEYOND_THE_LOG`) if it is known not to. */
  async #hasReachedSlot(slot: number): Promise<boolean> {
    try {
      await this.groupOperations.awaitSlot(slot);
      return true;
    } catch (error) {
      if (!(error instanceof RefusedError) || error.code !== 'BEYOND_THE_LOG') return false;
      throw new RefusedError(
        'BEYOND_THE_LOG',
        `the position is after slot ${slot - 1}, past the end of the log: it was modified, or the cluster lost data. Pass it exactly as it was returned, or omit it to start over`,
      );
    }
  }

  #closeCursor(reading: ChangeFeedCursor): void {
    this.#readCursors.closeCursor(reading, { kind: Kind.readChanges, reading, slot: undefined });
  }
}

const utf8 = new TextDecoder();

/** Returns true if the outcome shows that the command failed and had no effect, as opposed to succeeding with its result withheld. */
const isRefused = ({ ok, withheld }: Outcome): boolean => !ok && withheld === undefined;

const noReplyError = (): RefusedError =>
  new RefusedError(
    'UNAVAILABLE',
    'no replica responded to the request for changes: the replicas are down or unreachable, or cannot confirm their writes. Resume from the last position later',
  );

const forgottenError = (slot: number): RefusedError =>
  new RefusedError(
    'CHANGES_FORGOTTEN',
    `no responding replica still has the commands from slot ${slot} on. Pass states: true to receive the state in their place, or begin: 'now' without a position to skip them. To retain more, raise the option keep of multiPaxos()`,
  );

const otherLogError = (given: string, log: string): RefusedError =>
  new RefusedError(
    'OTHER_LOG',
    `the position belongs to ${given}, but this is ${log}: it comes from another group or cluster, or from before a restore from backup. Omit the position to start over`,
  );
