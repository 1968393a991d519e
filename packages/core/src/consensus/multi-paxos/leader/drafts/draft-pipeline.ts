import { isPart } from '../../../../replication/drafts/draft-encoding.js';
import { type Entry, EntryType, emptyEntry, sizeOfEntry } from '../../../../replication/log/entry.js';
import type { DraftResponse, RequestedBatch } from '../../messages/drafts.js';
import type { Request } from '../../messages.js';
import { overflowsMessage } from '../../shared/message-size-limits.js';
import type { BarrierEntryProposer } from '../phase-2/barrier-entry-proposer.js';
import type { Phase2Context } from '../phase-2/phase-2-context.js';
import type { Phase2 } from '../phase-2/proposals.js';
import type { ExecutorClient } from './executor-client.js';
import type { ExecutorSelector } from './executor-selector.js';

/** Number of retry intervals for which a reservation keeps other nodes from proposing. It covers the start of a ballot, and a resend. */
const RESERVATION_RETRIES = 4;

/** The services of the active leader that owns the pipeline. */
interface PipelineHost {
  /** Returns true if the request may be proposed now. */
  isInTime(request: Request): boolean;
  /** Builds the entry of a request. It has no commands if they have expired. */
  entryOf(request: Request, draft: Uint8Array | undefined): Entry;
  /** Returns the newest version that all learners support. */
  commonVersion(): number;
  onDraftProposed(bytes: number): void;
}

/**
 * The batches and the migration that an active leader has admitted, on their way through the executor into the log. They keep their order.
 * A draft builds on the one before it, so after one is dropped, the later ones are requested again. (`RULES.md` §4.14)
 */
export class DraftPipeline {
  /** The batches that are not proposed yet, oldest first. */
  #waiting: Request[] = [];
  /** The drafts that wait for space in the window. They belong to the migration, or else to the first batches. */
  #ready: readonly Uint8Array[] = [];
  #hasMore = false;
  /** The version whose migration was requested last, or 0 if batches were. */
  #version = 0;
  /** The number of barriers that the leader had proposed at that request. */
  #barriers = 0;
  /** The time of that request. */
  #waitingSince = 0;
  /** The slot after this pipeline's last entry, if all of the executor's drafts are proposed below it. */
  #end: number | undefined;
  /** The last run of slots whose entries change no state. The executor need not wait for them. */
  #stateless = { from: 0, to: -1 };

  constructor(
    private readonly leader: Phase2Context,
    private readonly phase2: Phase2,
    private readonly barrier: BarrierEntryProposer,
    private readonly selector: ExecutorSelector,
    private readonly executor: ExecutorClient,
    private readonly host: PipelineHost,
  ) {}

  get size(): number {
    return this.#waiting.length;
  }

  get isBusy(): boolean {
    return this.#waiting.length > 0 || this.selector.isMigrationWanted;
  }

  /** True while no other node should propose. */
  get isReserved(): boolean {
    return this.#hasMore || this.#ready.length > 0 || this.leader.context.now() < this.selector.reservedUntil;
  }

  add(request: Request): void {
    this.#waiting.push(request);
  }

  /** Replaces a waiting batch by its later copy, which may have a later deadline. Returns false if the batch is not waiting. */
  renew(request: Request): boolean {
    const at = this.#waiting.findIndex(({ session, seq }) => seq === request.seq && session === request.session);
    if (at >= 0) this.#waiting[at] = request;
    return at >= 0;
  }

  takeRequests(): readonly Request[] {
    this.#discardDrafts();
    return this.#waiting.splice(0);
  }

  /** Proposes entries that change no state, so that the executor can continue across them. */
  proposeStateless(entries: readonly Entry[]): void {
    this.expectStateless(entries.length);
    this.phase2.propose(entries);
  }

  /** Call before `count` such entries are proposed. */
  expectStateless(count: number): void {
    this.#stateless = { from: this.#statefulEnd, to: this.phase2.next + count };
    if (this.#end === this.phase2.next) this.#end += count;
  }

  /** The slot after the last entry that may change the state. */
  get #statefulEnd(): number {
    return this.#stateless.to === this.phase2.next ? this.#stateless.from : this.phase2.next;
  }

  #propose(entries: readonly Entry[]): void {
    if (this.#end === this.phase2.next) this.#end += entries.length;
    this.phase2.propose(entries);
  }

  /** Makes the executor start from the executed log, because a proposed draft has lost its slot. */
  restart(): void {
    this.#end = undefined;
  }

  /** Keeps other nodes from proposing. Returns false if they still may, in which case this ballot is about to end. */
  reserve(): boolean {
    const { context, options } = this.leader;
    this.selector.reservedUntil = context.now() + RESERVATION_RETRIES * options.retry;
    return this.phase2.reserveSlots?.() ?? true;
  }

  /** Proposes the drafts that fit the window, and requests the next ones. */
  advance(): void {
    if (this.#ready.length > 0) this.#proposeReady();
    if (this.#ready.length > 0 || this.executor.isWaiting) return;
    if (this.#hasMore) return this.executor.request({ version: 0, batches: [], continues: true });
    if (!this.isBusy) return;
    this.#version = this.selector.isMigrationWanted ? this.host.commonVersion() : 0;
    if (this.#version === 1) [this.#version, this.selector.isMigrationWanted] = [0, false];
    const batches = this.#version > 0 ? [] : this.#nextBatches();
    if (this.#version > 0 ? !this.reserve() : batches.length === 0) return;
    this.#barriers = this.barrier.count;
    this.#waitingSince = this.leader.context.now();
    const continues = this.#version === 0 && this.#end === this.phase2.next;
    const mayBeSlow = this.#waiting.some(({ attempt = 1 }) => attempt > 1);
    this.executor.request(
      { version: this.#version, batches, continues, mayBeSlow },
      continues || this.#version > 0 ? undefined : this.#statefulEnd,
    );
    this.#end = this.executor.isWaiting ? this.phase2.next : undefined;
  }

  /** Drops the batches that have expired, and returns as many of the others as fit a message. */
  #nextBatches(): readonly RequestedBatch[] {
    this.#waiting = this.#waiting.filter(this.host.isInTime);
    const batches: RequestedBatch[] = [];
    let bytes = 0;
    for (const request of this.#waiting) {
      // A request without a ballot does not count its transmissions.
      const { session, seq, payload, ballot, attempt = ballot === undefined ? 2 : 1 } = request;
      const size = sizeOfEntry(request);
      if (overflowsMessage(bytes, size)) break;
      bytes += size;
      batches.push({ session, seq, payload, isResent: attempt > 1 });
    }
    return batches;
  }

  /** Returns false if the response is obsolete. Otherwise `advance` must follow. */
  onDraftResponse(response: DraftResponse, node: string): boolean {
    if (!this.executor.onResponse(response, node)) return false;
    const { status, drafts } = response;
    [this.#ready, this.#hasMore] = [drafts, status === 'more'];
    // The executor has this version already, or has reported why the migration fails.
    if (status === 'drafted' && drafts.length === 0 && this.#version > 0) this.selector.isMigrationWanted = false;
    if (drafts.length === 0) this.#discardDrafts();
    return true;
  }

  onHeartbeat(now: number): void {
    if (this.executor.onHeartbeat(now)) this.#discardDrafts();
    // The executor may take longer than a reservation lasts.
    if (this.#waitingSince < now - this.leader.options.retry && this.executor.isWaiting && this.isReserved) this.reserve();
  }

  #proposeReady(): void {
    const { phase2 } = this;
    const { window } = this.leader.options;
    // A barrier outdates every draft that it precedes.
    if (this.barrier.count !== this.#barriers) return this.#discardDrafts();
    if (this.#ready.some(isPart) && !this.reserve()) return this.#discardDrafts();
    const entries: Entry[] = [];
    let [taken, bytes, isBroken] = [0, phase2.openBytes, false];
    while (taken < this.#ready.length && !isBroken && phase2.openSlots + entries.length < window.slots && bytes < window.bytes) {
      const draft = this.#ready[taken++] as Uint8Array;
      if (this.#version > 0 && !isPart(draft)) return this.#proposeMigration(entries, draft);
      const entry = this.#entryOf(draft);
      isBroken = draft.length > 0 && entry?.draft === undefined;
      if (entry === undefined) continue;
      entries.push(entry);
      bytes += sizeOfEntry(entry);
      this.host.onDraftProposed(draft.length);
    }
    this.#ready = this.#ready.slice(taken);
    // Applying a large draft again for each later one would cost more than waiting for it.
    if (entries.some(({ type }) => type === EntryType.Part)) this.#end = undefined;
    if (isBroken) this.#discardDrafts();
    if (entries.length > 0) this.#propose(entries);
  }

  #proposeMigration(parts: readonly Entry[], draft: Uint8Array): void {
    if (parts.length > 0) this.phase2.propose(parts);
    this.barrier.activateVersion(this.#version, draft.length === 0 ? undefined : draft);
    this.selector.isMigrationWanted = false;
    this.#discardDrafts();
  }

  /** Returns the entry of the next draft, or undefined if its batch has expired. */
  #entryOf(draft: Uint8Array): Entry | undefined {
    if (isPart(draft)) {
      const [request] = this.#waiting;
      // Stop at once if the batch has expired, because the others wait for these parts.
      if (this.#version === 0 && (request === undefined || !this.host.isInTime(request))) return void this.#waiting.shift();
      return { ...emptyEntry(EntryType.Noop, this.leader.stamp()), type: EntryType.Part, firstBallot: this.barrier.firstBallot, draft };
    }
    const request = this.#waiting.shift();
    // Spec rule "propose: the deadline of the draft's batch has not passed"
    if (request === undefined || !this.host.isInTime(request)) return undefined;
    return this.host.entryOf(request, draft.length === 0 ? undefined : draft);
  }

  #discardDrafts(): void {
    [this.#ready, this.#hasMore, this.#end] = [[], false, undefined];
  }
}
