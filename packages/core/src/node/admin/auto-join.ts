import { ContainerModule, type ServiceIdentifier } from 'inversify';
import { catchError, concatMap, EMPTY, ignoreElements, type Observable, of, repeat, takeWhile, tap, timer } from 'rxjs';
import { errorFrom } from '../../errors.js';
import type { MemberChanges } from '../../replication/client-types-and-errors.js';
import type { GroupStatus } from '../../wiring/protocol.js';
import { waitsForRollout } from '../catalog/membership-change-planner.js';
import type { NodeRuntime } from '../node-runtime.js';

/** Delay in ms between checks of the node's right to vote, until it has one, and after a failed change. */
const CHECK_INTERVAL_MS = 1_000;

export const AUTO_JOIN = Symbol.for('@synod/core/auto-join') as ServiceIdentifier<true>;

/**
 * A node part with which a new node adds itself to its cluster, and a member that has lost its data replaces itself. These are ordinary
 * membership changes, which need a majority of the other members. A node that was removed never adds itself, and none removes a member.
 */
export const autoJoin = (): ContainerModule => new ContainerModule(({ bind }) => void bind(AUTO_JOIN).toConstantValue(true));

/** 'add' applies to a node that is in no group yet, and 'resume' to one that is in some. */
type Step = 'add' | 'resume' | 'replace' | 'wait' | 'done';

/** Implements `autoJoin`. */
export class AutoJoin {
  /** True if the node has run in place of a member. If it is later missing from a group, an operator has removed it. */
  #hasReplaced = false;

  constructor(private readonly runtime: NodeRuntime) {}

  /** Completes once the node needs no change, or was removed. */
  run$(): Observable<never> {
    return timer(CHECK_INTERVAL_MS, this.runtime.components.scheduler).pipe(
      concatMap(() => {
        const step = this.#nextStep();
        // A node that already serves some groups stays ready, also if it cannot join the others.
        this.runtime.isAddingItself = step === 'add';
        return step === 'wait' || step === 'done' ? of(step) : this.#change$(step === 'replace' ? 'replace' : 'add');
      }),
      repeat(),
      takeWhile((step) => step !== 'done'),
      ignoreElements(),
    );
  }

  #change$(step: 'add' | 'replace'): Observable<never> {
    const { id, components, requiredClients } = this.runtime;
    const { members } = requiredClients;
    this.#hasReplaced ||= step === 'replace';
    // A single voter is never a majority of two, so its cluster can grow only by force.
    const force = step === 'add' && members.list().filter(({ roles }) => roles.includes('acceptor')).length === 1;
    const changes: MemberChanges = { [step]: [id], force, unlessRemoved: true };
    const reason = step === 'add' ? 'it is new, and adds itself' : 'it has lost its data, and replaces itself';
    components.eventReporter.warnOnce('joins', reason);
    return members.change$(changes).pipe(
      // Groups that other nodes lack come last. They start only after a rolling deployment, which waits for this node to be ready.
      tap((progress) => {
        if (waitsForRollout(progress)) this.runtime.isAddingItself = false;
      }),
      ignoreElements(),
      catchError((error) => {
        components.eventReporter.warnOnce('cannot join yet', errorFrom(error).message);
        return EMPTY;
      }),
    );
  }

  #nextStep(): Step {
    const { identity, groups = [], directoryBinding } = this.runtime;
    const status = this.runtime.status().groups;
    // Only groups with a log have members of their own.
    const logs = groups.flatMap(({ group, topology }) => {
      const { membersVersion, roles, admitted, noVoteDiagnosis } = status[group.name] as GroupStatus;
      const isOnAllFounders = topology.nodes.length === identity.topology.nodes.length;
      return membersVersion !== undefined && roles.includes('acceptor') ? [{ code: noVoteDiagnosis?.code, admitted, isOnAllFounders }] : [];
    });
    const directory = directoryBinding?.directoryView;
    if (directory?.hasLeft || logs.some(({ code }) => code === 'REMOVED' || code === 'LEAVING')) return 'done';
    if (logs.some(({ code }) => code === 'DATA_REPLACED')) return 'replace';
    if (logs.some(({ code, admitted }) => code === undefined && !admitted)) return 'wait';
    const missing = logs.filter(({ code }) => code === 'NOT_YET_MEMBER');
    if (missing.length === 0 || this.#hasReplaced) return 'done';
    // While the directory still lists this node's name, its removal may be in progress.
    if (missing.length === logs.length) return directory?.members.includes(identity.self) ? 'wait' : 'add';
    // Continue an interrupted change, unless the node is outside some group by design.
    return missing.every(({ isOnAllFounders }) => isOnAllFounders) ? 'resume' : 'done';
  }
}
