import type { Address } from '../../../../actor/address.js';
import type { CommandMonitor } from '../../../../replication/drafts/batch-drafter.js';
import type { BatchToDraft, DraftingStep } from '../../../../replication/drafts/drafter.js';
import type { ReplicaPermissions } from '../../../../replication/health/replica-permissions.js';
import { isLowerBallot } from '../../../../replication/log/entry.js';
import type { DraftRequest, DraftResponse, RequestedBatch } from '../../messages/drafts.js';
import { Kind } from '../../messages/kinds.js';
import { MAX_BATCH_MS } from '../../shared/execution-cost.js';
import type { MultiPaxosOptions } from '../../shared/options.js';
import { ReplicaProbes } from '../../shared/replica-probes.js';
import type { CatchUpClient } from '../catch-up/catch-up-client.js';
import type { ExecutionBatcher } from '../execution-batcher.js';
import type { ExecutionReporter } from '../execution-reporter.js';
import type { HealthContext } from '../health/health-context.js';
import type { VersionAnnouncer } from '../versions/version-announcer.js';
import type { CrashedCommands } from './crashed-commands.js';

/** Max time in ms of a step on the leader's node, whose other work waits for it. The last batch may overrun it. */
const MAX_LOCAL_STEP_MS = 5;
/** Duration in ms from which a step is reported, because a longer one could cause an election. */
const SLOW_STEP_MS = 2 * MAX_BATCH_MS;

interface DraftServerParts {
  readonly permissions: Pick<ReplicaPermissions, 'may'>;
  readonly catchUp: Pick<CatchUpClient, 'isFetching'>;
  readonly batcher: Pick<ExecutionBatcher, 'markAwaited' | 'flush' | 'requestCommitIndex'>;
  readonly execution: Pick<ExecutionReporter, 'record'>;
  readonly crashes: CrashedCommands;
  readonly versionAnnouncer: Pick<VersionAnnouncer, 'reportFailure'>;
}

type RequestId = Pick<DraftRequest, 'ballot' | 'id'>;

const precedes = (a: RequestId, b: RequestId | undefined): boolean =>
  b !== undefined && (a.ballot === b.ballot ? a.id < b.id : isLowerBallot(a.ballot, b.ballot));

/** The learner as an executor: drafts the batches and migrations that a leader requests. (`RULES.md` §4.14) */
export class DraftServer {
  /** The request that waits for the replica. */
  #waiting: { readonly request: DraftRequest; readonly leader: Address } | undefined;
  /** The last response, for a repeated request. */
  #response: DraftResponse | undefined;
  /** The drafts that no response has held yet. */
  #unsent: readonly Uint8Array[] = [];
  readonly #entryBytes: number;

  constructor(
    private readonly healthContext: HealthContext,
    { commandBytes, batchBytes }: Pick<MultiPaxosOptions, 'commandBytes' | 'batchBytes'>,
    private readonly parts: DraftServerParts,
  ) {
    const { context } = healthContext;
    this.#entryBytes = commandBytes + batchBytes;
    context.shared?.(ReplicaProbes).draftForSlot.set(context.self, this.#draftForSlot.bind(this));
  }

  onDraftRequest(request: DraftRequest, leader: Address): void {
    const { effects, self } = this.healthContext;
    const response = this.#response;
    if (response?.id === request.id && response.ballot === request.ballot) return effects.send(leader, response);
    if (precedes(request, this.#waiting?.request ?? response)) return;
    this.#waiting = { request, leader };
    if (leader.node === self) this.parts.batcher.flush();
    else this.parts.batcher.markAwaited();
    this.proceed();
    if (this.#waiting !== undefined && leader.node !== self) this.parts.batcher.requestCommitIndex(request.first);
  }

  /** Answers the waiting request once the replica is ready for it. Call after executing entries. */
  proceed(): void {
    if (this.#waiting === undefined) return;
    const { request, leader } = this.#waiting;
    const { replica, effects } = this.healthContext;
    const { ballot, id, version, batches } = request;
    const isAvailable = this.#isAvailable;
    const continues = request.continues && this.#response?.ballot === ballot && this.#response.id === id - 1;
    // Spec rule "draft: it has executed the leader's earlier entries, or has drafted them"
    // Spec rule "draft: the writes of format 11 are confirmed"
    if (isAvailable && !continues && (replica.next < request.first || !this.#hasSettledState)) return;
    this.#waiting = undefined;
    if (!continues) replica.drafter.dropUnplaced();
    if (!continues || !isAvailable) this.#unsent = [];
    if (isAvailable && version > 0) this.#unsent = this.#draftMigration(request);
    else if (isAvailable && batches.length > 0) this.#unsent = this.#draftBatches(request, leader);
    const drafts = this.#takeUnsent();
    const hasFailed = drafts.length === 0 && batches.length > 0;
    const status = !isAvailable ? 'unavailable' : hasFailed ? 'failed' : this.#unsent.length > 0 ? 'more' : 'drafted';
    effects.send(leader, (this.#response = { kind: Kind.draftResponse, ballot, id, status, drafts }));
  }

  get #isAvailable(): boolean {
    return this.parts.permissions.may('execute') && !this.parts.catchUp.isFetching;
  }

  /** True unless the state is incomplete, or a majority may still outvote it. */
  get #hasSettledState(): boolean {
    const { chain, initial } = this.healthContext.replica;
    return chain.isConfirmed && !initial.isIncomplete;
  }

  /** Removes and returns the next drafts that fit a message. */
  #takeUnsent(): readonly Uint8Array[] {
    const unsent = this.#unsent;
    let count = 0;
    for (let bytes = 0; count < unsent.length; count++) {
      bytes += (unsent[count] as Uint8Array).length;
      if (count > 0 && bytes > this.#entryBytes) break;
    }
    this.#unsent = unsent.slice(count);
    return count === unsent.length ? unsent : unsent.slice(0, count);
  }

  #draftBatches({ batches, first, time, isLastResort }: DraftRequest, leader: Address): readonly Uint8Array[] {
    const { context, replica, self } = this.healthContext;
    const { crashes, execution } = this.parts;
    const startedAt = context.now();
    const endsAt = startedAt + (leader.node === self ? MAX_LOCAL_STEP_MS : MAX_BATCH_MS);
    const drafts = replica.drafter.draft(batches, {
      index: first,
      time,
      random: context.random,
      entryBytes: this.#entryBytes,
      isLastResort,
      hasTimeLeft: () => context.now() <= endsAt,
      monitorOf: this.#monitorOf,
    });
    crashes.onStepEnded();
    const ms = this.#reportIfSlow(startedAt);
    const count = Math.min(drafts.length, batches.length);
    for (let i = 0; i < count; i++) execution.record((batches[i] as RequestedBatch).payload.length, ms / count);
    return drafts;
  }

  readonly #monitorOf = (batch: BatchToDraft): CommandMonitor | undefined =>
    (batch as RequestedBatch).isResent ? this.parts.crashes.monitorOf(batch) : void this.parts.crashes.onStepEnded();

  #draftMigration({ version, first, time }: DraftRequest): readonly Uint8Array[] {
    const { replica } = this.healthContext;
    if (version <= replica.version || version > replica.newestVersion) return [];
    try {
      return replica.drafter.draftMigration(version, this.#stepAt(first, time));
    } catch (error) {
      this.parts.versionAnnouncer.reportFailure(error);
      return [];
    }
  }

  /** Drafts a batch of this node's proposer, which will propose it in `slot` itself. Returns undefined if it must go to the leader. */
  #draftForSlot(batch: BatchToDraft, slot: number, time: number, maxBytes: number): Uint8Array | undefined {
    const { context, replica } = this.healthContext;
    this.parts.batcher.flush();
    if (!this.#isAvailable || !this.#hasSettledState || replica.drafter.expectedEnd !== slot) return undefined;
    const startedAt = context.now();
    const [draft] = replica.drafter.draft([batch], {
      ...this.#stepAt(slot, time),
      entryBytes: Math.min(maxBytes, this.#entryBytes),
      hasFixedSlots: true,
    });
    this.#reportIfSlow(startedAt);
    return draft;
  }

  #stepAt(index: number, time: number): DraftingStep {
    return { index, time, random: this.healthContext.context.random, entryBytes: this.#entryBytes };
  }

  /** Returns the duration of a step that has just ended. */
  #reportIfSlow(startedAt: number): number {
    const ms = this.healthContext.context.now() - startedAt;
    if (ms >= SLOW_STEP_MS) this.healthContext.sendToLeaders({ kind: Kind.slowDraftReport, ms: Math.ceil(ms) });
    return ms;
  }
}
