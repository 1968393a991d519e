import type { Address } from '../../../actor/address.js';
import { unpinned } from '../../../encoding/unpinned.js';
import type { Entry } from '../../../replication/log/entry.js';
import { Kind } from '../messages/kinds.js';
import type { CatchUpResponse, Chosen, Decided, MembershipUpdate, NewLeaderCommitIndex } from '../messages.js';
import { ReplicaProbes } from '../shared/replica-probes.js';
import type { ApplyLoop } from './apply-loop.js';
import type { CatchUpClient } from './catch-up/catch-up-client.js';
import type { ExecutionBatcher } from './execution-batcher.js';
import type { CrashGuard } from './health/crash-guard.js';
import type { HealthContext } from './health/health-context.js';
import type { ReplicaRepair } from './health/replica-repair.js';
import type { LearnerHooks } from './learner-hooks.js';
import type { PostExecutionChecks } from './post-execution-checks.js';
import type { ProgressReporter } from './progress-reporter.js';
import type { ReplicaRetentionPolicy } from './replica-retention-policy.js';
import type { SnapshotWriter } from './snapshots/snapshot-writer.js';

interface EntryReceiverParts {
  readonly retention: Pick<ReplicaRetentionPolicy, 'acceptsEntries' | 'adoptMembership' | 'decidedLocally'>;
  readonly guard: Pick<CrashGuard, 'caughtUp'>;
  readonly catchUp: Pick<
    CatchUpClient,
    | 'beforeExecution'
    | 'behind'
    | 'continueFrom'
    | 'learnCommit'
    | 'onBufferFull'
    | 'onLeaderEntries'
    | 'onResponse'
    | 'onTimer'
    | 'preferSource'
    | 'requestNow'
    | 'requestSoon'
  >;
  readonly reports: Pick<ProgressReporter, 'broadcastProgress' | 'resumeAcceptor'>;
  readonly snapshots: Pick<SnapshotWriter, 'next' | 'recordGap'>;
  readonly applyLoop: Pick<ApplyLoop, 'awaitsMark' | 'missing' | 'replyBelow' | 'replyToOwnBelow' | 'take'>;
  readonly repair: Pick<ReplicaRepair, 'peerReached'>;
  readonly batcher: Pick<ExecutionBatcher, 'defers' | 'defersChecks' | 'flush'>;
  readonly checks: Pick<PostExecutionChecks, 'publishExecuted'>;
  readonly hooks: Pick<LearnerHooks, 'proceed'>;
}

/**
 * Receives chosen entries, and has the `ApplyLoop` execute them in slot order. The entries come from a leader, the
 * local acceptor or a peer's catch-up response, all of which send only chosen ones. (Paxos Made Simple §2.3)
 *
 * This class is a component of [`Learner`](./learner.ts).
 * [`react`](../../../actor/react.ts) turns that role into an RxJS actor, and [`LEARNER_ROUTES`](./learner-routes.ts) passes each
 * message in its mailbox to a component.
 */
export class EntryReceiver {
  constructor(
    private readonly healthContext: HealthContext,
    private readonly parts: EntryReceiverParts,
  ) {
    const { context, replica } = healthContext;
    // A leader without a replica does not know that results wait for this one.
    const votesUnprompted = (): boolean => replica.chain.isConfirming && healthContext.membershipView.namesLearner;
    const isAwaited = (): boolean => replica.changes.hasWaitingReader || replica.awaitedOn !== 'no node' || votesUnprompted();
    const probes = context.shared?.(ReplicaProbes);
    probes?.isAwaited.set(context.self, isAwaited);
    probes?.nextSlot.set(context.self, () => replica.next);
    probes?.keepsSession.set(context.self, (session) => parts.catchUp.behind === 0 && replica.keepsSession(session));
  }

  /** Handles chosen entries from the leader. */
  onDecided({ first, entries, answer }: Decided, leader?: Address): void {
    const { context, effects, replica } = this.healthContext;
    const { retention, applyLoop, catchUp } = this.parts;
    const end = first + entries.length;
    this.parts.batcher.flush();
    const isLocal = leader?.node === context.self.node;
    if (isLocal) retention.decidedLocally(end);
    if (answer) applyLoop.replyBelow(end);
    if (entries.length > 0) catchUp.onLeaderEntries(end, !isLocal);
    if (!this.#receive(first, isLocal ? entries : entries.map(withUnpinnedPayload), end, answer)) catchUp.onBufferFull(first);
    // The followers cannot know that these entries hold work for them until they have executed them.
    if (answer && leader !== undefined && replica.awaitedOn === 'all nodes') effects.send(leader, { kind: Kind.announceCommit });
  }

  /** Handles chosen entries from the local acceptor. */
  onChosen({ first, entries, commit, source, votedAt }: Chosen): void {
    const { replica } = this.healthContext;
    const { catchUp, applyLoop } = this.parts;
    const end = first + entries.length;
    catchUp.onLeaderEntries(commit);
    // On the leader's node, the entries have been executed already, and are only compared.
    if (Math.max(end, commit) <= replica.next && catchUp.behind === 0) return void applyLoop.take(first, entries);
    const hasOwnBatch = votedAt !== undefined && entries.some(({ origin }) => origin === this.healthContext.self);
    if (hasOwnBatch) applyLoop.replyToOwnBelow(end);
    else if (end === commit && this.parts.batcher.defers(first, entries)) return;
    this.parts.batcher.flush();
    this.#receiveChosen(first, entries, commit, replica.chain.isConfirming);
    if (source !== undefined) catchUp.requestNow(source);
  }

  /** Handles chosen entries from another learner or an acceptor, which this learner has requested. */
  onCatchUpResponse({ first, entries, commit }: CatchUpResponse, peer: Address): void {
    const { context, replica } = this.healthContext;
    const { applyLoop, catchUp, repair, guard, snapshots, reports } = this.parts;
    this.parts.batcher.flush();
    const before = replica.next;
    const { missing } = applyLoop;
    catchUp.onResponse(first, entries, peer.node);
    repair.peerReached(commit, peer);
    guard.caughtUp(commit);
    this.#receive(first, entries, commit);
    // Execution is blocked until a skip mark (an entry that cancels commands) is found in a later slot, so keep fetching the log.
    if (applyLoop.awaitsMark && applyLoop.missing > missing && applyLoop.missing < commit) catchUp.continueFrom(peer);
    // Entries fetched from a peer are missing from the local acceptor's log. Record that gap even if the crash guard delays their
    // execution.
    const hasExecuted = replica.next !== before;
    const isNew = hasExecuted || applyLoop.missing > missing;
    if (isNew && this.healthContext.hasAcceptor && peer.node !== context.self.node) snapshots.recordGap();
    if (hasExecuted) reports.resumeAcceptor();
    if (catchUp.behind === 0) return;
    // A busy replica fetches until its buffer is full. It then keeps this source, because another peer might offer only a snapshot.
    const fillsBuffer = isNew && applyLoop.missing < commit && !applyLoop.awaitsMark && replica.isBusy;
    if (hasExecuted || fillsBuffer) catchUp.continueFrom(peer);
    else if (first >= before) catchUp.preferSource(peer);
  }

  /** Fetches the slots below a commit index. No built-in role sends this message, but a released plug-in may. */
  onNewLeaderCommitIndex({ commit }: NewLeaderCommitIndex): void {
    const { catchUp } = this.parts;
    this.parts.batcher.flush();
    catchUp.learnCommit(commit);
    catchUp.requestSoon();
  }

  onCatchUpTimer(): void {
    this.parts.batcher.flush();
    this.parts.catchUp.onTimer();
  }

  /**
   * Handles a membership update, which may be ahead of this learner's log. Until the learner reaches it in the log, the update determines
   * which nodes it fetches from and reports to.
   */
  onMembershipUpdate({ membership }: MembershipUpdate, { node }: Address): void {
    const { context } = this.healthContext;
    const { retention, reports, snapshots } = this.parts;
    const isFromLeader = node !== context.self.node;
    retention.adoptMembership(membership, isFromLeader);
    if (isFromLeader) reports.broadcastProgress(snapshots.next);
  }

  /** Executes the entries that the batcher has deferred. */
  executeDeferred(first: number, entries: readonly Entry[]): void {
    this.#receiveChosen(first, entries, first + entries.length);
  }

  #receiveChosen(first: number, entries: readonly Entry[], commit: number, isAwaited = false): void {
    // The acceptor delivers each entry only once, and after a restart faster than the learner executes. Request any that did not fit.
    if (!this.#receive(first, entries, commit, isAwaited)) this.parts.catchUp.preferSource(this.healthContext.context.address('acceptor'));
  }

  /**
   * Buffers and executes decided entries; all slots below `commit` are chosen. Returns false if some entries did not fit in the buffer and
   * must be fetched again. `isAwaited` is true if callers wait for this learner's results or checksum.
   */
  #receive(first: number, entries: readonly Entry[], commit: number, isAwaited = false): boolean {
    const { retention, catchUp, applyLoop } = this.parts;
    if (!retention.acceptsEntries()) return true;
    catchUp.beforeExecution(commit);
    const hasAll = applyLoop.take(first, entries);
    if (isAwaited && catchUp.behind === 0 && this.parts.batcher.defersChecks(entries)) this.parts.checks.publishExecuted();
    else {
      this.parts.hooks.proceed();
      catchUp.requestSoon();
    }
    return hasAll;
  }
}

/** The recent log keeps an entry for long after its frame has been handled. */
const withUnpinnedPayload = (entry: Entry): Entry => ({
  ...entry,
  payload: unpinned(entry.payload),
  draft: entry.draft && unpinned(entry.draft),
});
