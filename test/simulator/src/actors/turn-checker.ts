import type { Coverage, Invariant, NodeParts, Report } from '@synod/core/simulation';
import { finalize, type Observable } from 'rxjs';
import type { ActorStore } from '../../../../packages/durable-actors/dist/store/actor-store.js';
import type { Command, CommandResult, Commit } from '../../../../packages/durable-actors/dist/store/commands.js';

/** The fraction of its lease after which a host aborts its turns. It does so at its next tick. */
const VALID_LEASE_FRACTION = 0.8;
const TICK_MS = 100;

const INVARIANTS = ['ActorTurnsExclusive', 'ActorStateCurrent', 'ActorCallPending'] as const;
const SITUATIONS = [
  'an async turn is aborted',
  'an async turn outlasts its lease by renewals',
  'a session with claims expires',
  'a tombstone is purged',
  'a message is passed to newer code',
] as const;

/** An async turn as its method sees it. */
export interface TurnStart {
  readonly actor: string;
  readonly turnId: string;
  /** The id of the client's operation, unless the turn handles a message. */
  readonly operation: string | undefined;
  /** The `stamp` of the state, which is unique to the turn that wrote it. Empty in the initial state. */
  readonly stamp: string;
  readonly signal: AbortSignal;
}

interface RunningTurn extends TurnStart {
  readonly incarnation: NodeParts;
}

interface Session {
  readonly node: string;
  readonly leaseMs: number;
}

/** The last command of a session, in log time and on its host's clock when the first replica executed it. */
interface Renewal extends Session {
  readonly logTime: number;
  readonly hostTime: number;
}

/** The state of one history. */
class Observations {
  readonly running = new Set<RunningTurn>();
  readonly hosts = new Map<string, { readonly incarnation: NodeParts; readonly store: ActorStore }>();
  readonly sessions = new Map<string, Session>();
  readonly renewals = new WeakMap<NodeParts, Renewal>();
  readonly stamps = new Map<string, string>();
  /** The calls that have an outcome in the log, and the messages that have taken effect. */
  readonly endedTurns = new Set<string>();
  readonly answeredOperations = new Set<string>();
  appliedCommands = 0;
  logTime = 0;
}

/** Compares the async turns of all nodes with each other, and with the log as the most advanced replica has executed it. */
export class TurnChecker {
  #seen = new Observations();
  readonly #reports = new Map<(typeof INVARIANTS)[number], Report>();
  readonly #counters = new Map<(typeof SITUATIONS)[number], () => void>();

  readonly invariants: readonly Invariant[] = INVARIANTS.map((name) => ({
    name,
    watch: (report) => {
      this.#seen = new Observations();
      this.#reports.set(name, report);
      return { answered: ({ id, outcome }) => void (outcome !== 'unknown' && this.#seen.answeredOperations.add(id)) };
    },
  }));

  readonly coverage: readonly Coverage[] = SITUATIONS.map((name) => ({
    name,
    watch: (seen) => {
      this.#counters.set(name, seen);
      return {};
    },
  }));

  /** Follows a replica while it executes the log. */
  observeReplica(incarnation: NodeParts, store: ActorStore): void {
    this.#seen.hosts.set(incarnation.id, { incarnation, store });
    const [apply, advance] = [store.apply.bind(store), store.advance.bind(store)];
    store.apply = (command, at) => {
      const result = apply(command, at);
      if (result[1] > this.#seen.appliedCommands) this.#onCommand(command, result);
      if (store.tables.actors.purged > 0) this.#counters.get('a tombstone is purged')?.();
      return result;
    };
    store.advance = (time) => {
      const claimed = store.tables.hosts.claims.size;
      advance(time);
      this.#seen.logTime = Math.max(this.#seen.logTime, time);
      if (store.tables.hosts.claims.size < claimed) this.#counters.get('a session with claims expires')?.();
    };
  }

  /** Checks a turn that starts now, and runs until `method$` ends or is unsubscribed. */
  observeTurn<Result>(incarnation: NodeParts, start: TurnStart, method$: Observable<Result>): Observable<Result> {
    const { running, hosts, renewals } = this.#seen;
    // A new cluster also begins in version 1 of the store, which has no claims.
    if (hosts.get(incarnation.id)?.store.tables.version === 1) return method$;
    const turn = { ...start, incarnation };
    if (!this.#isExempt(turn)) this.#checkStart(turn);
    running.add(turn);
    const startedAt = incarnation.scheduler.now();
    start.signal.addEventListener('abort', () => this.#counters.get('an async turn is aborted')?.());
    return method$.pipe(
      finalize(() => {
        running.delete(turn);
        if (
          incarnation.scheduler.now() - startedAt > (renewals.get(incarnation)?.leaseMs ?? Number.POSITIVE_INFINITY) &&
          !this.#isExempt(turn)
        )
          this.#counters.get('an async turn outlasts its lease by renewals')?.();
      }),
    );
  }

  #checkStart({ actor, turnId, operation, stamp, incarnation }: RunningTurn): void {
    const { stamps, endedTurns, answeredOperations } = this.#seen;
    const turn = `turn ${turnId} of ${actor} starts on ${incarnation.id}`;
    for (const other of this.#turnsOf(actor))
      this.#reports.get('ActorTurnsExclusive')?.(`${turn} while turn ${other.turnId} runs on ${other.incarnation.id}`);
    if (endedTurns.has(turnId)) this.#reports.get('ActorCallPending')?.(`${turn}, although the log has its outcome`);
    if (operation !== undefined && answeredOperations.has(operation))
      this.#reports.get('ActorCallPending')?.(`${turn}, although ${operation} has been answered`);
    const current = stamps.get(actor) ?? '';
    if (stamp !== current) this.#reports.get('ActorStateCurrent')?.(`${turn} with state "${stamp}", but the log has "${current}"`);
  }

  #onCommand({ operations, session: id }: Command, [logTime, appliedCommands, results, hasSession]: CommandResult): void {
    const { sessions, hosts, renewals } = this.#seen;
    Object.assign(this.#seen, { appliedCommands, logTime });
    for (const [i, operation] of operations.entries()) {
      if (results[i] !== 'done') continue;
      if (operation.kind === 'commit') this.#onCommit(operation);
      else if (operation.kind === 'join' && id !== undefined) sessions.set(id, operation);
      else if (operation.kind === 'pass') this.#counters.get('a message is passed to newer code')?.();
    }
    const session = hasSession && id !== undefined ? sessions.get(id) : undefined;
    const incarnation = session && hosts.get(session.node)?.incarnation;
    if (session && incarnation)
      renewals.set(incarnation, { node: session.node, leaseMs: session.leaseMs, logTime, hostTime: incarnation.scheduler.now() });
  }

  #onCommit({ actor, state, deletes, call, message, outcome }: Commit): void {
    const { stamps, endedTurns } = this.#seen;
    const turnId = (call ?? message)?.id as string;
    for (const other of this.#turnsOf(actor))
      this.#reports.get('ActorStateCurrent')?.(
        `turn ${turnId} of ${actor} commits while turn ${other.turnId} runs on ${other.incarnation.id}`,
      );
    if (state !== undefined || deletes) stamps.set(actor, state?.match(/"stamp":"([^"]*)"/)?.[1] ?? '');
    if (call !== undefined || outcome.startsWith('r')) endedTurns.add(turnId);
  }

  #turnsOf(actor: string): RunningTurn[] {
    return [...this.#seen.running].filter((turn) => turn.actor === actor && turn.incarnation.scheduler.alive && !this.#isExempt(turn));
  }

  /** Returns true if a host's lease has passed in log time while it was paused, or before its own clock could show that. */
  #isExempt({ incarnation }: RunningTurn): boolean {
    const renewal = this.#seen.renewals.get(incarnation);
    if (renewal === undefined) return false;
    const logElapsedMs = this.#seen.logTime - renewal.logTime;
    const hostElapsedMs = incarnation.scheduler.now() - renewal.hostTime;
    return (
      logElapsedMs >= renewal.leaseMs && (incarnation.scheduler.paused || hostElapsedMs <= VALID_LEASE_FRACTION * logElapsedMs + TICK_MS)
    );
  }
}
