import {
  catchError,
  concat,
  concatMap,
  defer,
  EMPTY,
  filter,
  ignoreElements,
  map,
  type Observable,
  of,
  repeat,
  type SchedulerLike,
  tap,
  throwError,
  timeout,
  timer,
} from 'rxjs';
import type { ChangeProgress } from '../../api/members.js';
import { CHANGE_TIMEOUT_MS } from '../../consensus/multi-paxos/client/member-change-client.js';
import { RefusedError } from '../../errors.js';
import type { SerializedMemberChanges } from '../messages/catalog.js';
import type { CatalogChannel } from './catalog-channel.js';
import { fixedMembers, GroupRefusedError } from './change-status.js';
import { type LocalView, SURVEY_TIMEOUT_MS, type Survey, survey$ } from './collect-group-lists.js';
import { type ChangeLocally, type DelegatedMembershipChanges, DelegateFailedError } from './delegated-membership-changes.js';
import { MembershipChangePlanner, type Step, type Wait } from './membership-change-planner.js';

/** Time in ms after which the change of a stranded group is planned again, because the group may be proven unformed by then. */
const STRANDED_STEP_TIMEOUT_MS = 2000;
const REPLAN_DELAY_MS = 200;

export interface ChangeContext {
  readonly channel: CatalogChannel;
  readonly remote: DelegatedMembershipChanges;
  readonly scheduler: SchedulerLike;
  readonly view: LocalView;
  readonly changeLocally: ChangeLocally;
}

/**
 * One cluster-wide membership change (reconfiguration). Each round asks the members which groups they run, and applies the change to every
 * group with a log that does not have it yet. The change is complete when a round finds no such group, so it includes groups that were
 * deployed meanwhile.
 */
export class ClusterMembershipChange {
  readonly #doneGroups = new Set<string>();
  /** Nodes that were asked to run a group's membership change for this node, and failed. They are tried last. */
  readonly #failedDelegates: string[] = [];
  #isDone = false;
  /** The last progress report, if it was about a wait. Used to suppress duplicates. */
  #lastWait: ChangeProgress | undefined;
  #stepDeadline: number;

  /** `deadline` is the time by which all groups must be done. Without it, each group has its own timeout. */
  constructor(
    private readonly context: ChangeContext,
    private readonly changes: SerializedMemberChanges,
    private readonly deadline: number | undefined,
  ) {
    this.#stepDeadline = deadline ?? context.scheduler.now() + CHANGE_TIMEOUT_MS;
  }

  run$(): Observable<ChangeProgress> {
    const { channel, scheduler, view } = this.context;
    return defer(() =>
      survey$(channel, scheduler, view, this.changes, Math.min(this.#stepDeadline, scheduler.now() + SURVEY_TIMEOUT_MS)),
    ).pipe(
      concatMap((survey) => this.#planAndRun$(survey)),
      repeat({ delay: () => (this.#isDone ? EMPTY : of(0)) }),
      filter(({ group, waitsFor }) => group !== this.#lastWait?.group || waitsFor !== this.#lastWait.waitsFor),
      tap((progress) => {
        this.#lastWait = progress.waitsFor === undefined ? undefined : progress;
      }),
    );
  }

  #planAndRun$({ catalogs, hasQuorum, silent, stranded }: Survey): Observable<ChangeProgress> {
    const { view } = this.context;
    const firstGroup = (): string => view.catalog().groups[0]?.name ?? '';
    if (!hasQuorum)
      return this.#reportWait$(firstGroup(), { reason: `${silent.join(', ')} must answer first: too few of the voting nodes do` });
    const deciders = view.members().filter(({ roles }) => roles.includes('acceptor') || roles.includes('leader'));
    const plan = new MembershipChangePlanner(
      view.identity().self,
      catalogs,
      deciders.map(({ node }) => node),
      this.changes,
      view.placedGroups(),
      stranded,
    ).plan();
    if (plan.kind === 'fixed') throw fixedMembers(plan.group, plan.reason, [...this.#doneGroups]);
    if (plan.kind === 'wait') return this.#reportWait$(plan.group, plan);
    const remaining = plan.steps.filter(({ group }) => !this.#doneGroups.has(group));
    // Postpone the tentative steps, which depend on which groups a joining node runs. The other steps wait for the joining nodes to
    // respond, so the next planning round knows their groups.
    const definite = remaining.filter(({ isTentative }) => !isTentative);
    const steps = definite.length > 0 ? definite : remaining;
    this.#isDone = steps.length === 0;
    const local = new Set(view.catalog().groups.flatMap(({ name, type, acceptsCalls }) => (type === 'log' && acceptsCalls ? [name] : [])));
    return concat(...steps.map((step) => this.#changeGroup$(step, local.has(step.group)))).pipe(
      catchError((error) => (error instanceof DelegateFailedError ? this.#replanDelay$() : throwError(() => error))),
    );
  }

  #changeGroup$({ group, changes, delegates, waitsFor, isStranded }: Step, isLocal: boolean): Observable<ChangeProgress> {
    const { scheduler, remote, changeLocally } = this.context;
    const delegate = delegates.toSorted((a, b) => this.#failedDelegates.lastIndexOf(a) - this.#failedDelegates.lastIndexOf(b))[0];
    const replan$ = throwError(() => new DelegateFailedError());
    const change$ = defer(() => {
      const timeoutMs = Math.max(0, this.#stepDeadline - scheduler.now());
      if (isLocal) return changeLocally(group, changes, timeoutMs);
      if (delegate === undefined) return concat(of('no node that accepts its calls answers'), replan$);
      return remote.change$(delegate, group, changes, timeoutMs);
    });
    const done$ = defer(() => {
      this.#doneGroups.add(group);
      this.#stepDeadline = this.deadline ?? scheduler.now() + CHANGE_TIMEOUT_MS;
      return of({ group });
    });
    return concat(
      waitsFor === undefined ? EMPTY : of(this.#progressOf(group, waitsFor)),
      isStranded
        ? change$.pipe(ignoreElements(), timeout({ first: STRANDED_STEP_TIMEOUT_MS, scheduler, with: () => replan$ }))
        : change$.pipe(map((waitsFor) => ({ group, waitsFor }))),
      done$,
    ).pipe(
      catchError((error) => {
        if (error instanceof DelegateFailedError) {
          if (delegate !== undefined) this.#failedDelegates.push(delegate);
          this.#checkDeadline(group, this.#lastWait?.waitsFor ?? 'no leader has answered');
        }
        throw error instanceof RefusedError ? new GroupRefusedError(group, error) : error;
      }),
    );
  }

  #progressOf(group: string, { reason, ...details }: Wait): ChangeProgress {
    return { group, waitsFor: reason, ...(this.changes.unlessRemoved && details) };
  }

  #reportWait$(group: string, wait: Wait): Observable<ChangeProgress> {
    return concat(
      of(this.#progressOf(group, wait)),
      defer(() => {
        this.#checkDeadline(group, wait.reason);
        return this.#replanDelay$();
      }),
    );
  }

  #replanDelay$(): Observable<never> {
    return timer(REPLAN_DELAY_MS, this.context.scheduler).pipe(ignoreElements());
  }

  #checkDeadline(group: string, reason: string): void {
    if (this.context.scheduler.now() < this.#stepDeadline) return;
    throw new GroupRefusedError(
      group,
      new RefusedError('UNAVAILABLE', `the change is not done yet: ${reason}. Repeat the call to continue it`),
    );
  }
}
