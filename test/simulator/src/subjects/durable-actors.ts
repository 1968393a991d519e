import { type Actor, type ActorContext, decorate, type Envelope, type Topology } from '@synod/core';
import {
  boundedQueues,
  type Invariant,
  type Model,
  multiPaxosInvariants,
  type NodeParts,
  type Operation,
  type Subject,
} from '@synod/core/simulation';
import { multiPaxosPhrases } from '@synod/core/tracing';
import { type ActorClass, DurableActor, type DurableActorsClient, durableActors } from '@synod/durable-actors';
import { logStorage } from '@synod/storage-file/log';
import {
  catchError,
  concatMap,
  defer,
  EMPTY,
  filter,
  first,
  forkJoin,
  groupBy,
  ignoreElements,
  map,
  merge,
  mergeMap,
  type Observable,
  of,
  onErrorResumeNextWith,
  pairwise,
  repeat,
  take,
  tap,
  throwError,
  timer,
} from 'rxjs';
import { OUTSIDE, SMALL_LOG, small } from './common.js';

const KEYS = ['x', 'y'];
const OPENING_BALANCE = 1000;
const MAX_SLOW_TURN_MS = 200;
const MAX_TIMER_MS = 500;
/** The number of times that an audit reads all accounts while it waits for messages and timers. */
const MAX_AUDIT_ROUNDS = 20;
const AUDIT_ROUND_MS = 100;
/** Longer than a client node waits for a silent host. */
const STALL_MS = 800;

interface AccountState {
  balance: number;
  visits: number;
  /** The ids of the operations that have taken effect, in order. */
  payments: string[];
  /** The payments whose timers have fired. */
  reminded: string[];
  /** The number of messages sent to each account. */
  sent: Record<string, number>;
  /** The sequence numbers of the messages received from each account. */
  received: Record<string, number[]>;
}

/** The position of a payment in its account, and the id of the payment before it. */
type Receipt = readonly [position: number, previous: string | undefined];

interface BankAccount extends DurableActor {
  pay(id: string, to: string): Receipt;
  paySlowly(id: string, to: string): Observable<Receipt>;
  remind(id: string): void;
  visit(): void;
  count(): number;
  read(): Observable<AccountState>;
}

/** Every method is non-deterministic, so that two runs of one turn differ. */
const accountOn = ({ random, scheduler }: NodeParts): ActorClass<BankAccount> =>
  class Account extends DurableActor {
    state: AccountState = { balance: OPENING_BALANCE, visits: 0, payments: [], reminded: [], sent: {}, received: {} };

    pay(id: string, to: string): Receipt {
      const amount = random.between(1, 10);
      this.state.balance -= amount;
      this.state.sent[to] = (this.state.sent[to] ?? 0) + 1;
      this.send(Account, to).receive(this.key, amount, this.state.sent[to]);
      this.after(random.between(0, MAX_TIMER_MS)).remind(id);
      if (random.chance(350)) throw new Error('declined');
      return [this.state.payments.push(id), this.state.payments.at(-2)];
    }

    /** Waits as an `async` method would, but needs no `simulateAsync`. */
    paySlowly(id: string, to: string): Observable<Receipt> {
      return timer(random.between(1, MAX_SLOW_TURN_MS), scheduler).pipe(map(() => this.pay(id, to)));
    }

    receive(from: string, amount: number, number: number): void {
      this.state.balance += amount;
      (this.state.received[from] ??= []).push(number);
      if (random.chance(100)) throw new Error('not now');
    }

    remind(id: string): void {
      this.state.reminded.push(id);
    }

    visit(): void {
      this.state.visits++;
    }

    count(): number {
      return this.state.payments.length;
    }

    read(): Observable<AccountState> {
      return timer(AUDIT_ROUND_MS, scheduler).pipe(map(() => this.state));
    }
  };

type Client = DurableActorsClient<{ Account: ActorClass<BankAccount> }>;
type Accounts = Readonly<Record<string, AccountState>>;

/** A payment returns its position in its account. */
const model: Model<number> = {
  initial: 0,
  step: (count, { op }) => {
    if (op === 'audit') return { state: count, result: 'audited' };
    return op === 'count' ? { state: count, result: count } : { state: count + 1, result: count + 1 };
  },
  readOnly: ({ op }) => op === 'count' || op === 'audit',
  effect: ({ op }) => (op === 'count' || op === 'audit' ? 'none' : 'pay'),
  partition: ({ key }) => key,
};

const isQuiet = (accounts: Accounts): boolean =>
  Object.entries(accounts).every(
    ([from, { sent, payments, reminded }]) =>
      reminded.length >= payments.length &&
      Object.entries(sent).every(([to, count]) => (accounts[to]?.received[from]?.length ?? 0) >= count),
  );

/** Writes once, and reads all accounts until two rounds agree and no message or timer is outstanding. Fails if one never arrives. */
const audit$ = ({ Account }: Client, id: string, deadline: number): Observable<Accounts> => {
  const round$ = defer(() => forkJoin(Object.fromEntries(KEYS.map((key) => [key, Account.call$(key, 'read', [], { deadline })]))));
  return Account.call$('auditor', 'remind', [id], { deadline }).pipe(
    concatMap(() => round$.pipe(repeat(), take(MAX_AUDIT_ROUNDS), pairwise())),
    first(([before, after]) => JSON.stringify(before) === JSON.stringify(after) && isQuiet(after)),
    map(([accounts]) => accounts),
  );
};

/** `before` is the number of `operations` that had been answered when the audit began. It need not show the later ones. */
function* violationsIn(accounts: Accounts, operations: readonly Operation[], before: number): Iterable<string> {
  const money = Object.values(accounts).reduce((sum, { balance }) => sum + balance, 0);
  if (money !== OPENING_BALANCE * KEYS.length) yield `the accounts hold ${money} instead of ${OPENING_BALANCE * KEYS.length}`;
  for (const [key, { payments, reminded, sent }] of Object.entries(accounts)) {
    if (String(payments.toSorted()) !== String(reminded.toSorted()))
      yield `${key} set timers for ${payments}, and they fired for ${reminded}`;
    for (const [to, count] of Object.entries(sent)) {
      const received = accounts[to]?.received[key] ?? [];
      if (received.length !== count || received.some((number, i) => number !== i + 1))
        yield `${key} sent ${count} messages to ${to}, which received ${received}`;
    }
  }
  for (const [index, { id, op, key = '', outcome }] of operations.entries()) {
    const times = accounts[key]?.payments.filter((payment) => payment === id).length ?? 0;
    const isRight = outcome === 'refused' ? times === 0 : times === 1 || (times === 0 && (outcome === 'unknown' || index >= before));
    if (op.startsWith('pay') && !isRight) yield `payment ${id} is ${outcome}, and took effect ${times} times`;
  }
}

/** Hides the other members from a node's actors, so that it believes that it owns all of them. */
const ignoringMembers =
  (placed: Topology) =>
  (actor: Actor): Actor =>
  (mailbox$, context) => {
    if (!placed.nodes.includes(context.self.node)) return actor(mailbox$, context);
    const blind: ActorContext = Object.create(context, { lastHeartbeat: { value: () => undefined } });
    return actor(mailbox$.pipe(filter(({ from }) => !placed.nodes.includes(from.node))), blind);
  };

/** Delays some payments of client nodes, and the packets that follow them, so that a first attempt runs after its retry elsewhere. */
const stallingClients =
  (placed: Topology, { random }: NodeParts) =>
  (actor: Actor): Actor =>
  (mailbox$, context) => {
    const stall = (packet: Envelope): Observable<Envelope> => {
      const content = Buffer.from((packet.message as unknown as { bytes: Uint8Array }).bytes);
      const isFirstAttempt = content.includes('"incarnation"', content.indexOf('"items"'));
      const stalls = !placed.nodes.includes(packet.from.node) && isFirstAttempt && content.includes('"pay') && random.chance(500);
      return stalls ? timer(STALL_MS, context.scheduler).pipe(map(() => packet)) : of(packet);
    };
    const packets$ = mailbox$.pipe(
      groupBy(({ from }) => from.node),
      mergeMap((link$) => link$.pipe(concatMap(stall))),
    );
    return actor(packets$, context);
  };

/** Accounts that pay each other by messages, and set a timer for each payment. With `wrong` owners, every member runs every actor. */
export const accountsOn = (placed: Topology, owners: 'right' | 'wrong' = 'right'): Subject<Client> => {
  let operations: Operation[] = [];
  /** The receipt of the payment that is being answered. */
  let lastReceipt: Receipt = [0, undefined];
  let audit: { readonly accounts: Accounts; readonly before: number } | undefined;
  const exactlyOnce: Invariant = {
    name: 'ActorsExactlyOnce',
    watch: (report) => {
      [operations, audit] = [[], undefined];
      /** The payment at each position of each account, according to the receipts so far. */
      const payments = new Map<string, string>();
      const checkPosition = (key: string, position: number, id: string): void => {
        const other = payments.get(`${position} of ${key}`) ?? id;
        if (other !== id) report(`payment ${position} of ${key} is both ${other} and ${id}`);
        payments.set(`${position} of ${key}`, id);
      };
      return {
        answered: (operation) => {
          operations.push(operation);
          const { id, key = '', op, outcome } = operation;
          if (outcome !== 'done' || !op.startsWith('pay')) return;
          const [position, previous] = lastReceipt;
          checkPosition(key, position, id);
          if (previous !== undefined) checkPosition(key, position - 1, previous);
        },
        converged: () => {
          for (const violation of audit ? violationsIn(audit.accounts, operations, audit.before) : ['no audit has completed'])
            report(violation);
        },
      };
    },
  };
  return {
    topology: placed,
    // `simulate` accepts the whole part, although `Subject` declares only groups.
    group: (life) =>
      durableActors({
        actors: { Account: accountOn(life) },
        log: small(placed),
        minBackoff: 20,
        maxBackoff: 100,
        maxAttempts: 1000,
      }) as never,
    besides: (life) => [decorate('durable-actors', owners === 'wrong' ? ignoringMembers(placed) : stallingClients(placed, life))],
    storage: ({ disk }) => logStorage({ disk, ...SMALL_LOG }),
    workload: {
      next: (random, id) => {
        const op = random.chance(50) ? 'paySlowly' : random.pick(['pay', 'count']);
        return { op, key: random.pick(KEYS), ...(op !== 'count' && { arg: [id, random.pick(KEYS)] }) };
      },
      ask: (client, { op, key = '', arg }, deadline) => {
        if (op === 'count') return client.Account.call$(key, op, [], { deadline });
        if (op !== 'audit') {
          // The payment is pipelined after a commit that another owner may beat.
          const visit$ = owners === 'wrong' ? client.Account.call$(key, 'visit', [], { deadline }) : EMPTY;
          return merge(
            visit$.pipe(ignoreElements(), onErrorResumeNextWith()),
            client.Account.call$(key, op as 'pay', arg as [string, string], { deadline }),
          );
        }
        const before = operations.length;
        return audit$(client, arg as string, deadline).pipe(
          // The simulated client would retry only the failed step of an audit.
          catchError((error: Error) => throwError(() => new Error(`the audit failed: ${error.message}`))),
          tap((accounts) => {
            audit = { accounts, before };
          }),
          map(() => 'audited'),
        );
      },
      readResult: (answer) => (Array.isArray(answer) ? (lastReceipt = answer as unknown as Receipt)[0] : answer),
      probe: (id) => ({ op: 'audit', key: 'auditor', arg: id }),
    },
    model: model as Model<unknown>,
    phrasebook: multiPaxosPhrases,
    invariants: [exactlyOnce, boundedQueues(), ...multiPaxosInvariants({ topology: placed, settings: small(placed) })],
    clientNodes: OUTSIDE,
  };
};
