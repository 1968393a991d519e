import { ContainerModule } from 'inversify';
import {
  catchError,
  concatMap,
  debounceTime,
  EMPTY,
  filter,
  ignoreElements,
  merge,
  type Observable,
  of,
  repeat,
  takeUntil,
  takeWhile,
  tap,
  timer,
} from 'rxjs';
import type { ClosedNodeStatus } from '../api/node-status.js';
import type { StrandedGroups } from '../cluster/messages/catalog.js';
import { errorFrom, RefusedError } from '../errors.js';
import type { MemberChanges } from '../replication/client-types-and-errors.js';
import type { ClosedGroupStatus, ClosedGroups } from '../status/closed-status.js';
import { definedFields } from '../status/defined-fields.js';
import { AUTO_JOIN, REFUSE_AUTO_JOIN } from '../wiring/join-policy.js';
import type { NodeRuntime } from './node-runtime.js';
import { isProgramUnproven$, type ProgramState } from './program-probation.js';

/** Delay in ms between checks of the node's right to vote, until it has one, and after a failed change. */
const CHECK_INTERVAL_MS = 1_000;
/** Time in ms after which an unchanged reason for waiting is logged. */
const LONG_WAIT_MS = 3_000;
/** The errors of a change that a retry alone does not resolve. */
const LASTING_REFUSALS: readonly string[] = ['CHANGE_REFUSED', 'FIXED_MEMBERS'];

/**
 * A node part with which a new node adds itself to its cluster, and a member that has lost its data replaces itself. An addition waits until
 * the voters that respond are a majority without the new node. A node that was removed never adds itself, and none removes a member.
 */
export const autoJoin = (): ContainerModule => new ContainerModule(({ bind }) => void bind(AUTO_JOIN).toConstantValue(true));

/**
 * A node part with which a member refuses new nodes that add themselves. The leader decides, so give it to all members. Members still
 * replace themselves, and an addition that has begun still completes.
 */
export const refuseAutoJoin = (): ContainerModule => new ContainerModule(({ bind }) => void bind(REFUSE_AUTO_JOIN).toConstantValue(true));

/** 'add' applies to a node that is in no group yet, and 'resume' to one that is in some. */
type Change = 'add' | 'resume' | 'replace';

/** A group with a log, in which this node runs an acceptor. Only groups with a log have members of their own. */
interface Log {
  readonly name: string;
  readonly status: ClosedGroupStatus;
  readonly code: string | undefined;
  readonly isOnAllFounders: boolean;
}

const isMissing = ({ code }: Log): boolean => code === 'NOT_YET_MEMBER';

/** Implements `autoJoin`. */
export class AutoJoin {
  #step: Change | 'wait' | 'done' = 'wait';
  /** True if the node has run in place of a member. */
  #hasReplaced = false;
  #isProgramUnproven = true;
  /** The reason why the change cannot complete with the nodes' current programs. The deployment of others waits for this node. */
  #blockedBy: 'rollout' | 'refusal' | undefined;
  #waitReason: string | undefined;

  constructor(private readonly runtime: NodeRuntime) {}

  /** Changes the members until the node needs no change, or was removed. */
  run$(programState$: Observable<ProgramState> | undefined): Observable<never> {
    const { scheduler } = this.runtime.components;
    const probation$ = isProgramUnproven$(scheduler, programState$).pipe(tap((isUnproven) => (this.#isProgramUnproven = isUnproven)));
    const stopping$ = programState$?.pipe(filter((state) => state === 'stopping')) ?? EMPTY;
    const steps$ = timer(CHECK_INTERVAL_MS, scheduler).pipe(
      concatMap(() => {
        const logs = this.#logsIn(this.runtime.status().groups);
        const step = (this.#step = this.#nextStep(logs));
        if (step === 'wait' || step === 'done') return of(step);
        // A node that is about to stop must not enlarge the majority.
        return this.#change$(step, logs).pipe(takeUntil(step === 'replace' ? EMPTY : stopping$));
      }),
      repeat(),
      takeWhile((step) => step !== 'done'),
    );
    return merge(probation$, steps$).pipe(ignoreElements());
  }

  /** Returns the fields of the node's status. They follow from the memberships, and so are right immediately after a restart. */
  statusFor(groups: ClosedGroups): Pick<ClosedNodeStatus, 'addition' | 'joinWaitReason' | 'isProgramUnproven'> {
    const program: Partial<ClosedNodeStatus> = this.#isProgramUnproven ? { isProgramUnproven: true } : {};
    if (this.#step === 'done') return program;
    const isUnfinished = this.#step === 'add' || this.#step === 'resume' || this.#isInterrupted(this.#logsIn(groups));
    const progress = this.#blockedBy === 'rollout' ? 'awaits rollout' : 'unfinished';
    const addition = isUnfinished && this.#blockedBy !== 'refusal' ? progress : undefined;
    return definedFields<Partial<ClosedNodeStatus>>({ ...program, addition, joinWaitReason: this.#waitReason });
  }

  #change$(step: Change, logs: readonly Log[]): Observable<never> {
    const { id, components, requiredClients } = this.runtime;
    const { eventReporter, scheduler } = components;
    const { members } = requiredClients;
    this.#hasReplaced ||= step === 'replace';
    eventReporter.warnOnce('joins', step === 'replace' ? 'it has lost its data, and replaces itself' : 'it is new, and adds itself');
    // A single voter is never a majority of two, so its cluster can grow only by force.
    const force = step !== 'replace' && this.#joinsSingleVoter(step, logs);
    if (force && this.#isProgramUnproven) {
      this.#waitReason = 'the only voter would depend on this node, so its program must first run for some seconds';
      return EMPTY;
    }
    const changes: MemberChanges = step === 'replace' ? { replace: [id] } : { add: [id], force, isApprovedJoin: step === 'resume' };
    return members.change$({ ...changes, unlessRemoved: true }).pipe(
      tap(({ waitsFor, lackedBy = [], mayBeUnformed }) => {
        this.#waitReason = waitsFor;
        // A new node whose own program lacks a group holds up no rollout.
        if (lackedBy.some((node) => node !== id || step === 'resume')) this.#blockedBy = 'rollout';
        else if (this.#blockedBy === 'rollout' && !mayBeUnformed) this.#blockedBy = undefined;
      }),
      debounceTime(LONG_WAIT_MS, scheduler),
      tap(({ waitsFor, mayBeUnformed }) => {
        if (waitsFor !== undefined) eventReporter.warnOnce('cannot join yet', waitsFor);
        if (mayBeUnformed && members.list().some(({ node }) => node === id)) this.#blockedBy = 'rollout';
      }),
      ignoreElements(),
      catchError((error) => {
        this.#waitReason = errorFrom(error).message;
        if (step === 'resume' && error instanceof RefusedError && LASTING_REFUSALS.includes(error.code)) this.#blockedBy = 'refusal';
        eventReporter.warnOnce('cannot join yet', this.#waitReason);
        return EMPTY;
      }),
    );
  }

  #joinsSingleVoter(step: Change, logs: readonly Log[]): boolean {
    const { id, requiredClients } = this.runtime;
    const voters = requiredClients.members.list().filter(({ node, roles }) => node !== id && roles.includes('acceptor'));
    const hasSingleVoter = ({ status }: Log): boolean => voters.filter(({ node }) => status.members?.includes(node)).length === 1;
    // During an interruption, further nodes may have joined the groups that had grown.
    return voters.length === 1 || (step === 'resume' && logs.some((log) => isMissing(log) && log.isOnAllFounders && hasSingleVoter(log)));
  }

  /** These groups need no change now, but may turn out to have formed. */
  get #strandedGroups(): StrandedGroups {
    return this.runtime.clients?.members.strandedGroups ?? new Map();
  }

  #logsIn(statuses: ClosedGroups): readonly Log[] {
    const { identity, groups = [] } = this.runtime;
    return groups.flatMap(({ group: { name }, topology }) => {
      const status = statuses[name] as ClosedGroupStatus;
      if (status.membersVersion === undefined || !status.roles.includes('acceptor') || this.#strandedGroups.has(name)) return [];
      return [
        { name, status, code: status.noVoteDiagnosis?.code, isOnAllFounders: topology.nodes.length === identity.topology.nodes.length },
      ];
    });
  }

  #nextStep(logs: readonly Log[]): Change | 'wait' | 'done' {
    const { identity, components } = this.runtime;
    const { directory } = components.peers;
    if (directory?.hasLeft || logs.some(({ code }) => code === 'REMOVED' || code === 'LEAVING')) return 'done';
    if (logs.some(({ code }) => code === 'DATA_REPLACED')) return 'replace';
    if (logs.some(({ code, status }) => code === undefined && !status.admitted)) return 'wait';
    if (this.#isInterrupted(logs)) return 'resume';
    if (logs.length === 0 || !logs.every(isMissing) || this.#hasReplaced) return this.#strandedGroups.size > 0 ? 'wait' : 'done';
    // While the directory still lists this node's name, its removal may be in progress.
    return directory?.members.includes(identity.self) ? 'wait' : 'add';
  }

  /** True if the node is in some groups, and is not outside the others by design. */
  #isInterrupted(logs: readonly Log[]): boolean {
    const missing = logs.filter(isMissing);
    if (missing.length === 0 || missing.length === logs.length) return false;
    if (this.#hasReplaced && missing.some(({ name }) => this.#mayHaveLeft(name))) return false;
    if (missing.every(({ isOnAllFounders }) => isOnAllFounders)) return true;
    // An addition begins with the groups that have initial members of their own.
    const common = logs.filter(({ isOnAllFounders }) => isOnAllFounders);
    return common.length > 0 && common.every(isMissing);
  }

  /** True unless the group's last change is known not to have removed this node's name. A node without its data has no record of that. */
  #mayHaveLeft(name: string): boolean {
    const { id, components } = this.runtime;
    const groups = components.peers.directory?.groups;
    return groups?.some(({ group, membership }) => group === name && membership.before?.members.some(({ node }) => node === id)) ?? true;
  }
}
