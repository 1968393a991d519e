import type { RuntimeContext } from '../context/runtime-context.js';
import { type ActorId, isTask } from '../encoding/actor-id.js';
import type { Activation } from '../hosting/activation.js';
import type { FileStatus } from '../store/file/disk-state.js';
import { BudgetMonitor } from './budget-monitor.js';
import { addressOf } from './describe-stored.js';
import type { TurnReport } from './reports.js';

/** The figures by which monitoring detects actors that make no progress. */
export interface LoadStatus extends FileStatus {
  /** The version of the store. It switches to the newest one that all members support. */
  readonly storeVersion: number;
  /** The number of messages, timers and tasks that have failed, and have attempts left. */
  readonly failingMessages: number;
  /** The number of messages that wait because the store has reached `maxStoredBytes`. */
  readonly waitingForRoom: number;
  /** The number of idempotency keys that are kept. */
  readonly idempotencyKeys?: number;
  /** The estimated memory of these keys and their outcomes. */
  readonly idempotencyBytes?: number;
  /** The size at which this node refuses new keys. */
  readonly maxIdempotencyBytes?: number;
  /** The smallest `maxStoredBytes` among the members. */
  readonly maxStoredBytes?: number;
  /** The number of messages in the fullest inbox. */
  readonly largestInbox?: number;
  /** The size of an inbox at which this node refuses calls that send to it. */
  readonly maxInboxMessages?: number;
  /** The growth of `messages` in the last minute, or 0 unless it has grown in both halves of that minute. */
  readonly backlogGrowth: number;
  /** The number of turns on this node that have run for more than half of `turnTimeout`. Tasks are not counted. */
  readonly stuckTurns: number;
  /** The duration so far of the oldest turn on this node, or 0. Tasks are not counted. */
  readonly longestTurnMs: number;
}

const STUCK_TIMEOUT_FRACTION = 0.5;
const GROWTH_WINDOW_MS = 60_000;
const SAMPLE_INTERVAL_MS = 5000;

/** Observes a node's running turns and the size of the backlog. Its cost does not depend on the number of stored actors or messages. */
export class LoadMonitor {
  /** The last number of messages in each interval that had a tick, oldest first. The inboxes grow only while the runtime ticks. */
  readonly #samples: { readonly since: number; messages: number }[] = [];
  readonly #budgets: BudgetMonitor;

  constructor(
    private readonly context: RuntimeContext,
    private readonly host: { readonly activations: ReadonlyMap<ActorId, Activation> },
  ) {
    this.#budgets = new BudgetMonitor(context);
  }

  get status(): LoadStatus {
    const { replica, options, store } = this.context;
    const { version, queues, idempotency } = replica.tables;
    const now = store.logTime;
    let [stuckTurns, longestTurnMs] = [0, 0];
    for (const { actor, turn } of this.host.activations.values()) {
      if (turn === undefined || isTask(actor)) continue;
      longestTurnMs = Math.max(longestTurnMs, now - turn.startedAt);
      if (now - turn.startedAt > STUCK_TIMEOUT_FRACTION * options.turnTimeout) stuckTurns++;
    }
    const { failing: failingMessages, waitingForRoom } = queues.inboxes;
    return {
      ...replica.onDisk?.status,
      storeVersion: version,
      failingMessages,
      waitingForRoom,
      idempotencyKeys: idempotency.size,
      idempotencyBytes: idempotency.bytes,
      maxIdempotencyBytes: options.maxIdempotencyBytes,
      maxStoredBytes: store.maxStoredBytes,
      largestInbox: queues.inboxes.largestInbox,
      maxInboxMessages: options.maxInboxMessages,
      backlogGrowth: this.#backlogGrowth,
      stuckTurns,
      longestTurnMs,
    };
  }

  /** The turns and tasks that this node is running, oldest first. */
  get runningTurns(): TurnReport[] {
    const { self: node, store } = this.context;
    const now = store.logTime;
    const turns = [...this.host.activations.values()].flatMap(({ actor, turn }): TurnReport[] => {
      if (turn === undefined) return [];
      const { id, method } = turn.invocation;
      return [{ ...addressOf(actor), id, node, method, isTask: isTask(actor), runningMs: Math.max(0, now - turn.startedAt) }];
    });
    return turns.sort((a, b) => b.runningMs - a.runningMs);
  }

  tick(): void {
    this.#budgets.tick();
    const now = this.context.scheduler.now();
    const messages = this.context.replica.tables.queues.inboxes.size;
    const last = this.#samples.at(-1);
    if (last !== undefined && now - last.since < SAMPLE_INTERVAL_MS) last.messages = messages;
    else if (this.#samples.push({ since: now, messages }) > GROWTH_WINDOW_MS / SAMPLE_INTERVAL_MS + 1) this.#samples.shift();
  }

  get #backlogGrowth(): number {
    const { scheduler, replica } = this.context;
    const messages = replica.tables.queues.inboxes.size;
    const messagesBefore = (ms: number): number =>
      (this.#samples.findLast(({ since }) => since <= scheduler.now() - ms) ?? this.#samples[0])?.messages ?? messages;
    const [start, middle] = [messagesBefore(GROWTH_WINDOW_MS), messagesBefore(GROWTH_WINDOW_MS / 2)];
    return start < middle && middle < messages ? messages - start : 0;
  }
}
