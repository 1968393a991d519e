import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import type { Entry } from '../../../replication/log/entry.js';
import type { Replica } from '../../../replication/replica.js';
import type { CatchUpResponse, Chosen, Decided, MultiPaxosMessage } from '../messages.js';
import type { ApplyLoop } from '../replica/apply-loop.js';
import type { CatchUpClient } from '../replica/catch-up/catch-up-client.js';
import type { CrashGuard } from '../replica/health/crash-guard.js';
import type { ReplicaRepair } from '../replica/health/replica-repair.js';
import type { ProgressReporter } from '../replica/progress-reporter.js';
import type { ReplicaRetentionPolicy } from '../replica/replica-retention-policy.js';
import type { SnapshotWriter } from '../replica/snapshots/snapshot-writer.js';
import type { MembershipView } from '../shared/membership-view.js';
import { ExecutionBatcher } from './execution-batcher.js';

/** The learner's components that the receiver uses. */
interface ReceiverDependencies {
  readonly context: ActorContext;
  readonly effects: Effects<MultiPaxosMessage>;
  readonly roster: MembershipView;
  readonly replica: Replica;
  readonly applyLoop: ApplyLoop;
  readonly catchUp: CatchUpClient;
  readonly demand: ReplicaRetentionPolicy;
  readonly repair: ReplicaRepair;
  readonly guard: CrashGuard;
  readonly snapshots: SnapshotWriter;
  readonly reports: ProgressReporter;
  readonly hasAcceptor: boolean;
}

/** The callbacks of the learner that owns the receiver. */
interface EntryReceiverHost {
  /** Handles whatever was waiting for the executed slots. */
  publishExecuted(): void;
  /** Executes buffered entries, calls `publishExecuted`, and runs the checks that follow execution. */
  proceed(): void;
}

/** Passes chosen entries to a learner's apply loop, from their three sources: a leader, the local acceptor, and catch-up responses. */
export class EntryReceiver {
  readonly batcher: ExecutionBatcher;

  constructor(
    private readonly learner: ReceiverDependencies,
    private readonly host: EntryReceiverHost,
  ) {
    this.batcher = new ExecutionBatcher(learner.context, learner.effects, learner.roster, learner.replica, {
      execute: (first, entries) => this.#receiveChosen(first, entries, first + entries.length),
      check: () => host.proceed(),
    });
  }

  fromLeader({ first, entries, answer }: Decided, leader?: Address): void {
    const { context, demand, applyLoop } = this.learner;
    const end = first + entries.length;
    this.batcher.flush();
    if (leader?.node === context.self.node) demand.decidedLocally(end);
    if (answer) applyLoop.replyBelow(end);
    this.#receive(first, entries, end, answer);
  }

  fromAcceptor({ first, entries, commit }: Chosen): void {
    const { replica, catchUp, applyLoop } = this.learner;
    const end = first + entries.length;
    // On the leader's node, the entries have been executed already, and are only compared.
    if (Math.max(end, commit) <= replica.next && catchUp.behind === 0) return void applyLoop.take(first, entries);
    if (end === commit && this.batcher.defers(first, entries)) return;
    this.batcher.flush();
    this.#receiveChosen(first, entries, commit);
  }

  fromCatchUp({ first, entries, commit }: CatchUpResponse, peer: Address): void {
    const { context, replica, applyLoop, catchUp, repair, guard, snapshots, reports } = this.learner;
    this.batcher.flush();
    const before = replica.next;
    const { missing } = applyLoop;
    repair.peerReached(commit, peer);
    guard.caughtUp(commit);
    this.#receive(first, entries, commit);
    // Execution is blocked until a skip mark (an entry that cancels commands) is found in a later slot, so keep fetching the log.
    if (applyLoop.awaitsMark && applyLoop.missing > missing && applyLoop.missing < commit) catchUp.continueFrom(peer);
    // Entries fetched from a peer are missing from the local acceptor's log. Record that gap even if the crash guard delays their
    // execution.
    const hasExecuted = replica.next !== before;
    const isNew = hasExecuted || applyLoop.missing > missing;
    if (isNew && this.learner.hasAcceptor && peer.node !== context.self.node) snapshots.recordGap();
    if (!hasExecuted) return;
    reports.resumeAcceptor();
    if (catchUp.behind > 0) catchUp.continueFrom(peer);
  }

  #receiveChosen(first: number, entries: readonly Entry[], commit: number): void {
    // The acceptor delivers each entry only once, and after a restart faster than the learner executes. Request any that did not fit.
    if (!this.#receive(first, entries, commit)) this.learner.catchUp.preferSource(this.learner.context.address('acceptor'));
  }

  /**
   * Buffers and executes decided entries; all slots below `commit` are chosen. Returns false if some entries did not fit in the buffer and
   * must be fetched again. `isReplying` is true if callers wait for this learner's results.
   */
  #receive(first: number, entries: readonly Entry[], commit: number, isReplying = false): boolean {
    const { demand, catchUp, applyLoop } = this.learner;
    if (!demand.acceptsEntries()) return true;
    catchUp.beforeExecution(commit);
    const hasAll = applyLoop.take(first, entries);
    if (isReplying && catchUp.behind === 0 && this.batcher.defersChecks(entries)) this.host.publishExecuted();
    else {
      this.host.proceed();
      catchUp.requestSoon();
    }
    return hasAll;
  }
}
