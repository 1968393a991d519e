import type { Held, LockCommand, LockResult, QueueResult } from '@synod/coordination';
import { colocated, group, type LogPosition, multiPaxos, type ReplicatedClient, type StateMachine, stateMachine } from '@synod/core';
import { type Invariant, multiPaxosInvariants, type Operation, type Report, type Subject, type Workload } from '@synod/core/simulation';
import { logStorage } from '@synod/storage-file/log';
import { tap } from 'rxjs';
import { LockTableV1 as LockTable } from '../../packages/coordination/dist/legacy/lock-table-v1.js';

type Locks = ReplicatedClient<LockCommand, LockResult, string, Held | null>;
export type LockMachine = StateMachine<LockCommand, LockResult, string, Held | null>;

/** A grant as the replicas executed it: its start and its latest possible end, in log time. */
interface Tenure {
  readonly lock: string;
  readonly holder: string;
  readonly from: number;
  until: number;
  /** The last slot that changed `until`. */
  slot: number;
}

/** Records the grants of all replicas, and reports conflicts between them. It shares no code with the lock table. */
class GrantChecker {
  readonly #tenures = new Map<number, Tenure>();
  readonly #last = new Map<string, number>();
  /** The newest completed run of each job. */
  readonly #done = new Map<string, number>();
  #highest = 0;
  report: Report = () => {};

  executed(command: LockCommand, { time, index }: LogPosition, result: LockResult): void {
    if (command.do === 'acquire') {
      if (result.is === 'granted') this.#granted(result.token, command, time, index);
      return;
    }
    const tenure = this.#tenures.get(command.token);
    // Another replica may already have executed later slots.
    if (tenure === undefined || result.is === 'lost' || index < tenure.slot) return;
    tenure.slot = index;
    tenure.until = command.do === 'renew' ? time + command.lease : time;
    if (command.do === 'release' && command.run !== undefined) this.#done.set(command.lock, command.run);
  }

  /** Records a grant to a caller from the wait queue. */
  next(lock: string, { holder, token, until }: Held, { time, index }: LogPosition): void {
    this.#granted(token, { do: 'acquire', lock, holder, lease: until - time }, time, index);
  }

  #granted(token: number, { lock, holder, lease, run }: Extract<LockCommand, { do: 'acquire' }>, time: number, slot: number): void {
    const known = this.#tenures.get(token);
    if (known !== undefined) {
      if (known.lock !== lock || known.holder !== holder || known.from !== time)
        this.report(`token ${token} was granted to ${known.holder} for ${known.lock}, and to ${holder} for ${lock}`);
      return;
    }
    const done = this.#done.get(lock) ?? 0;
    if (run !== undefined && run <= done) this.report(`run ${run} of ${lock} was granted to ${holder}, and run ${done} is done`);
    if (token <= this.#highest) this.report(`token ${token} was granted after ${this.#highest}`);
    this.#highest = token;
    const before = this.#tenures.get(this.#last.get(lock) ?? 0);
    if (before !== undefined && before.until > time)
      this.report(`${holder} was granted ${lock} at ${time}, which ${before.holder} holds until ${before.until}`);
    this.#last.set(lock, token);
    this.#tenures.set(token, { lock, holder, from: time, until: time + lease, slot });
  }
}

/** Callers never receive a token twice, and a request that starts after a grant was acknowledged gets a higher token. */
const tokensGrow: Invariant = {
  name: 'TokensGrow',
  watch: (report) => {
    const acknowledged = new Map<number, Operation>();
    let highest = 0;
    /** For each operation, the highest token that had been acknowledged when it started. */
    const floors = new Map<string, number>();
    return {
      invoked: ({ id }) => void floors.set(id, highest),
      answered: (operation) => {
        const result = operation.result as LockResult | undefined;
        if (result?.is !== 'granted') return;
        const { token } = result;
        const other = acknowledged.get(token);
        if (other !== undefined) report(`token ${token} was granted to ${other.id} and to ${operation.id}`);
        const floor = floors.get(operation.id) ?? 0;
        if (token <= floor) report(`${operation.id} was granted token ${token}, after token ${floor} was acknowledged`);
        acknowledged.set(token, operation);
        highest = Math.max(highest, token);
      },
    };
  },
};

/** A wall-clock time one day before every simulation starts. Job runs from then are due, and not yet too old. */
export const A_DAY_BEFORE = 1_704_067_200_000 - 86_400_000;

/**
 * Uses three locks. Renewals and releases carry a token that was granted earlier, and may have expired. With `hasQueues`, most requests
 * wait in the queue, and some leave it again.
 */
const workload = (hasQueues: boolean): Workload<Locks> => {
  const places: { lock: string; place: number }[] = [];
  const granted: { lock: string; token: number; run?: number }[] = [];
  let runs = 0;
  return {
    next: (random, holder) => {
      const lease = 50 + random.below(500);
      const grant = granted.at(-1 - random.below(6));
      // A job that is due: a new run, or a recent one that another caller may have completed.
      if (random.chance(200)) {
        const run = A_DAY_BEFORE + (random.chance(500) ? ++runs : runs - random.below(3));
        return { op: 'acquire', arg: { lock: 'job', holder, lease, run, ...(hasQueues && { place: lease }) } };
      }
      const place = hasQueues ? places.at(-1 - random.below(6)) : undefined;
      if (place !== undefined && random.chance(200))
        return random.chance(300) ? { op: 'leave', arg: place } : { op: 'stay', arg: { places: [[place.lock, [place.place]]] } };
      const [op, arg]: readonly [string, object] =
        grant === undefined || random.chance(600)
          ? ['acquire', { lock: `lock-${random.below(3)}`, holder, lease, ...(hasQueues && random.chance(800) && { place: lease }) }]
          : random.chance(500)
            ? ['renew', { ...grant, lease }]
            : ['release', grant];
      return { op, arg };
    },
    ask: (client, { op, arg }, deadline) =>
      client.submit$({ do: op, ...(arg as object) } as LockCommand, { deadline }).pipe(
        tap((result: QueueResult) => {
          const { lock, run } = arg as { lock: string; run?: number };
          if (result.is === 'waiting') places.push({ lock, place: result.place });
          if (result.is !== 'granted') return;
          granted.push({ lock, token: result.token, ...(run !== undefined && { run }) });
        }),
      ),
    probe: (holder) => ({ op: 'acquire', arg: { lock: 'probe', holder, lease: 50 } }),
  };
};

const topology = colocated(['a', 'b', 'c']);
/** With these settings, snapshots are taken and sent within seconds. */
const settings = { election: { min: 150, max: 1500 }, snapshot: { slots: 20, bytes: 4096 }, tail: 5 };

/** Creates the subject of one simulation. Set `hasQueues` if `machine` has wait queues. */
export const lockSubject = (machine: () => LockMachine = () => new LockTable(), hasQueues = false): Subject<Locks> => {
  const checker = new GrantChecker();
  const oneHolder: Invariant = {
    name: 'OneHolder',
    watch: (report) => {
      checker.report = report;
      return {};
    },
  };
  const recorded = (): LockMachine => {
    const table = machine();
    const apply: LockMachine['apply'] = (command, at) => {
      const result = table.apply(command, at);
      checker.executed(command, at, result);
      const held = 'next' in result ? table.query(command.lock) : null;
      if (held !== null) checker.next(command.lock, held, at);
      return result;
    };
    return {
      apply,
      query: (lock) => table.query(lock),
      snapshot: () => table.snapshot(),
      restore: (pieces) => table.restore(pieces),
      validate: (command) => table.validate?.(command),
      deadline: () => table.deadline?.(),
      advance: (time) => table.advance?.(time),
    };
  };
  return {
    topology,
    group: () => group('locks', multiPaxos(settings), stateMachine(recorded)),
    storage: ({ disk }) => logStorage({ disk, segmentBytes: 65_536 }),
    workload: workload(hasQueues),
    invariants: [oneHolder, tokensGrow, ...multiPaxosInvariants({ topology, settings })],
  };
};
