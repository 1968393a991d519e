import { IdempotencyTable } from '@synod/core/internal';
import type { ActorId } from '../encoding/actor-id.js';
import type { ClassRecord } from '../encoding/class-record.js';
import type { StoreVersion } from '../encoding/format.js';
import type { KeyRecord } from '../encoding/idempotency-key.js';
import { ActorTable, type ActorTotals } from './actor-table.js';
import { CallOutcomeTable } from './call-outcome-table.js';
import type { CallId, Commit, HistoryRange, OperationResult } from './commands.js';
import type { ScratchSpace } from './file/key-value-file.js';
import { type CapturedChanges, joinChanges, type RowFile } from './file/row-file.js';
import { HistoryTable, type HistoryTotals } from './history-table.js';
import { HostTable } from './host-table.js';
import { MessageQueues } from './message-queues.js';
import type { TimerTotals } from './timer-table.js';

/** Max time for which a call's outcome is kept. A caller that asks for more has a wrong clock. */
export const MAX_CALL_LIFETIME_MS = 7_200_000;

/** Receives hints from the local replica while it executes the log. It must only take note of them. */
export interface StoreObserver {
  /** `endedMessages` counts the messages from the actor to itself that its deletion has removed. */
  onCommit(commit: Commit, endedMessages: number): void;
  /** The actor's inbox may have a new message to deliver, or has lost one whose turn may be running. */
  onInboxChange(actor: ActorId): void;
  /** The actor has another claim, or another holder. */
  onClaimsChange(actor: ActorId): void;
  /** A session has begun, ended or changed its status, or the store has switched its version or its log format. */
  onHostsChange(): void;
  /** A snapshot has replaced the whole state. */
  onSnapshotRestore(): void;
  /** Returns true while this node waits for one of these hints. */
  isWaiting(): boolean;
  /** Returns true if this node has yet to act on a call of `onInboxChange`. */
  hasChangedInboxes(): boolean;
}

interface TablesOwner {
  readonly observer: StoreObserver | undefined;
  readonly onDisk: { scratchSpace(): ScratchSpace | undefined } | undefined;
}

/** The whole replicated state. */
export class StoreTables {
  version: StoreVersion = 1;
  /** The log time of the last change. */
  time = 0;
  /** The latest `ctx.now` that was ahead of the log time when its turn committed. Undefined before version 4. */
  minTurnTime: number | undefined;
  /** A host compares this count with the results of commands and reads, to find out whether its replica is current. */
  appliedCommands = 0;
  /** The log position after the last command. */
  position = 0;
  /** The limit of the last command. */
  maxStoredBytes = 0;
  /** Changes with each restore from a backup, which may have undone entries of histories. */
  restoreId = '';
  /** Holds the actors, histories and timers that are not in memory. */
  file: RowFile | undefined;
  readonly actors = new ActorTable(this);
  readonly histories = new HistoryTable(this);
  readonly calls = new CallOutcomeTable();
  /** Has a budget of its own, and stays in memory. */
  readonly idempotency = new IdempotencyTable<KeyRecord>();
  readonly queues = new MessageQueues(this, (actor) => this.observer?.onInboxChange(actor));
  /** By name. Empty before log format 12. */
  readonly classes = new Map<string, ClassRecord>();
  hosts = this.newHostTable();

  constructor(private readonly store: TablesOwner) {}

  /** Undefined unless the store is on disk. */
  get scratch(): ScratchSpace | undefined {
    return this.store.onDisk?.scratchSpace();
  }

  get observer(): StoreObserver | undefined {
    return this.store.observer;
  }

  /** The earliest time of the next turn, so that `ctx.now` never goes backwards. */
  get turnTime(): number {
    return Math.max(this.time, this.minTurnTime ?? 0);
  }

  /** The estimated size that counts towards `maxStoredBytes`. */
  get bytes(): number {
    const { actors, histories, calls, queues } = this;
    return actors.bytes + histories.bytes + queues.bytes + (this.version === 1 ? 0 : actors.tombstoneBytes + calls.bytes);
  }

  /** The estimated memory of the rows that a file can hold instead. */
  get residentBytes(): number {
    return this.actors.residentBytes + this.histories.residentBytes + this.queues.timers.residentBytes;
  }

  get totals(): readonly [ActorTotals, HistoryTotals, TimerTotals] {
    return [this.actors.totals, this.histories.totals, this.queues.timers.totals];
  }

  set totals(totals) {
    [this.actors.totals, this.histories.totals, this.queues.timers.totals] = totals;
  }

  /** Captures the differences between the tables and their file. */
  captureChanges(): CapturedChanges {
    return joinChanges(this.actors.captureChanges(), this.histories.captureChanges(), this.queues.timers.captureChanges());
  }

  /** Returns the part of a history's cursors that changes when its numbers may be used again. */
  epochOf({ id }: Pick<HistoryRange, 'id'>): string {
    return this.restoreId + id;
  }

  newHostTable(): HostTable {
    return new HostTable(this, (actor) => this.observer?.onClaimsChange(actor));
  }

  /** Returns true if the store can grow by `bytes`. Purges tombstones early if necessary, so that a deletion makes room at once. */
  readonly makeRoom = (bytes: number): boolean => {
    while (this.bytes + bytes > this.maxStoredBytes) if (this.version === 1 || !this.actors.purgeOldestTombstone()) return false;
    return true;
  };

  /** Returns the result for a call that must not run again, because it has an outcome or has expired. */
  checkCallHasEnded(call: CallId): Exclude<OperationResult, 'done' | 'conflict'> | undefined {
    const record = this.calls.get(call);
    // Spec rule "commit: the call has no recorded outcome"
    // Spec rule "commitUnreserved: the call has not ended"
    if (typeof record === 'string') return { outcome: record };
    // Spec rule "commit: the call has not expired"
    return this.time > call.expiresAt || call.expiresAt > this.time + MAX_CALL_LIFETIME_MS ? 'expired' : undefined;
  }
}
