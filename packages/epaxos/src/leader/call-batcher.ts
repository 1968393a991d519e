import { type ActorContext, BatchedCalls, type CallBatch, type CallOutcome, type Effects } from '@synod/core/consensus';
import { failedOutcome } from '@synod/core/internal';
import type { Command } from '../command.js';
import { union, WILDCARD_CLASS } from '../conflict-keys.js';
import type { EPaxosMessage, KeyedCall } from '../messages.js';
import type { EPaxosOptions } from '../options.js';
import { BatchLinger } from './batch-linger.js';

/** The interface through which `CallBatcher` hands a batch over for consensus, to be proposed by this node or forwarded to another. */
export interface CommandRoute {
  lead(command: Command): void;
  /** Returns true if too much is in flight to start another instance (backpressure). */
  isFull(): boolean;
  /**
   * Tries to cancel the timed-out batch that starts at this call number. Returns true if it was never proposed, so that it will never
   * execute.
   */
  tryCancel(call: number): boolean;
}

const REFUSED_AS_UNSEEN = failedOutcome(
  'refused',
  'recovery replaced the command with a no-op, because none of the responding nodes had received it',
);
const REFUSED_AS_NOT_LED = failedOutcome('refused', 'no answer in time, and the node chosen to lead the command did not start it');

/**
 * Batches and tracks this node's calls. Calls that the node dequeues together are proposed at once, with commands, queries and reads in
 * separate batches. A command has one instance at a time, and gets another only if the previous one was decided as a no-op. It is therefore
 * executed at most once, without sessions in the replicated state.
 */
export class CallBatcher {
  readonly waiting: BatchedCalls<readonly number[], BatchType>;
  readonly #lingers = { command: new BatchLinger(), query: new BatchLinger(), read: new BatchLinger() };

  /** `incarnation` identifies this run of the leader, and changes with each restart. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<EPaxosMessage>,
    options: EPaxosOptions,
    private readonly incarnation: number,
    private readonly commandRoute: CommandRoute,
  ) {
    this.waiting = new BatchedCalls(context, effects, options, {
      typeOf,
      begin: (type, { first }, calls) => this.#startBatch(type, first, calls),
      giveUp: ({ first }) => commandRoute.tryCancel(first),
    });
  }

  /** Starts the gathered batches, except any that must wait for backpressure or the linger time. */
  flush(): void {
    const now = this.context.now();
    this.waiting.flush((type) => {
      if (type !== 'read' && this.commandRoute.isFull()) return false;
      const lingerMs = this.#lingers[type].remainingMs(now);
      if (lingerMs > 0) this.effects.startTimer(`flush ${type}`, lingerMs, { kind: 'flush' });
      return lingerMs === 0;
    });
  }

  /** Returns true if the batch holds queries that no caller is waiting for any more. */
  isAbandoned(command: Command): boolean {
    return command.type !== 'command' && !this.waiting.isAwaited(batchOf(command));
  }

  /** Returns true if an unsent batch must be dropped, because the memory of a replica is full. Its calls are refused or batched again. */
  withdrawIfMemoryFull(command: Command, host: string): boolean {
    if (!this.waiting.withdrawIfMemoryFull(batchOf(command), host)) return false;
    this.#lingers.command.end(command.call);
    return true;
  }

  /** Records that the member to which a batch was forwarded does not respond, so that the batch does not delay later ones. */
  markStalled(command: Command): void {
    this.waiting.markStalled(batchOf(command));
  }

  /** Returns the latest deadline among the callers that wait for this batch, or minus infinity if there are none. */
  latestDeadline(command: Command): number {
    return this.waiting.awaitedUntil(batchOf(command));
  }

  /** Handles a batch that was not executed: leads it again if a caller is still waiting, and otherwise refuses it. */
  retryOrRefuse(command: Command): void {
    if (this.waiting.isAwaited(batchOf(command))) this.commandRoute.lead(command);
    else this.refuse(command, REFUSED_AS_UNSEEN);
  }

  /** Ends every call of a batch as refused, without effect. Used when no caller waits any more, so that the batch is not executed late. */
  refuse(command: Command, outcome = REFUSED_AS_NOT_LED): void {
    this.waiting.settleCalls(
      command.call,
      command.payloads.map(() => outcome),
    );
  }

  /**
   * Handles a batch that may or may not have been executed. Commands end with an unknown outcome; queries change nothing, so they are
   * retried if a caller still waits.
   */
  outcomeUnknown(command: Command): void {
    if (command.type !== 'command') return this.retryOrRefuse(command);
    this.waiting.abandonBatch(batchOf(command));
  }

  onBatchEnded({ call }: Pick<Command, 'call'>, outcomes: readonly CallOutcome[]): void {
    for (const linger of Object.values(this.#lingers)) linger.end(call);
    this.waiting.settleCalls(call, outcomes);
    this.flush();
  }

  #startBatch(type: BatchType, call: number, calls: readonly KeyedCall[]): void {
    const classes = union(calls.flatMap(({ details }) => details));
    const time = Math.max(0, Math.floor(this.context.wallClock()));
    this.#lingers[type].start(call, this.context.now());
    this.commandRoute.lead({ type, classes, incarnation: this.incarnation, call, time, payloads: calls.map(({ payload }) => payload) });
  }
}

/** The batch types. Only calls of the same type are led together. */
type BatchType = 'command' | 'query' | 'read';

const typeOf = ({ type, details }: KeyedCall): BatchType =>
  type === 'query' && details.length <= 1 && !details.includes(WILDCARD_CLASS) ? 'read' : type;

const batchOf = ({ call, payloads }: Command): CallBatch => ({ first: call, size: payloads.length });
