import type { Invariant, Operation } from '@synod/core/simulation';
import type { ActorClass, DurableActorsClient } from '@synod/durable-actors';
import { catchError, concatMap, defer, first, forkJoin, map, type Observable, pairwise, repeat, take, tap, throwError } from 'rxjs';
import { ACCOUNT_KEYS, type AccountState, type BankAccount, OPENING_BALANCE, type Receipt } from './accounts.js';

/** The number of times that an audit reads all accounts while it waits for messages and timers. */
const MAX_AUDIT_ROUNDS = 20;

type Client = DurableActorsClient<{ Account: ActorClass<BankAccount> }>;
type Accounts = Readonly<Record<string, AccountState>>;

const isQuiet = (accounts: Accounts): boolean =>
  Object.entries(accounts).every(
    ([from, { sent, payments, reminded }]) =>
      reminded.length >= payments.length &&
      Object.entries(sent).every(([to, count]) => (accounts[to]?.received[from]?.length ?? 0) >= count),
  );

/** Writes once, and reads all accounts until two rounds agree and no message or timer is outstanding. Fails if one never arrives. */
const readWhenQuiet$ = ({ Account }: Client, id: string, deadline: number): Observable<Accounts> => {
  const round$ = defer(() => forkJoin(Object.fromEntries(ACCOUNT_KEYS.map((key) => [key, Account.call$(key, 'read', [], { deadline })]))));
  return Account.call$('auditor', 'remind', [id], { deadline }).pipe(
    concatMap(() => round$.pipe(repeat(), take(MAX_AUDIT_ROUNDS), pairwise())),
    first(([before, after]) => JSON.stringify(before) === JSON.stringify(after) && isQuiet(after)),
    map(([accounts]) => accounts),
  );
};

/** `before` is the number of `operations` that had been answered when the audit began. It need not show the later ones. */
function* violationsIn(accounts: Accounts, operations: readonly Operation[], before: number): Iterable<string> {
  const money = Object.values(accounts).reduce((sum, { balance }) => sum + balance, 0);
  if (money !== OPENING_BALANCE * ACCOUNT_KEYS.length)
    yield `the accounts hold ${money} instead of ${OPENING_BALANCE * ACCOUNT_KEYS.length}`;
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

/** Checks that each payment, message and timer has taken effect exactly once, from the receipts and a final audit. */
export class Auditor {
  #operations: Operation[] = [];
  /** The receipt of the payment that is being answered. */
  #lastReceipt: Receipt = [0, undefined];
  #audit: { readonly accounts: Accounts; readonly before: number } | undefined;

  readonly invariant: Invariant = {
    name: 'ActorsExactlyOnce',
    watch: (report) => {
      [this.#operations, this.#audit] = [[], undefined];
      /** The payment at each position of each account, according to the receipts so far. */
      const payments = new Map<string, string>();
      const checkPosition = (key: string, position: number, id: string): void => {
        const other = payments.get(`${position} of ${key}`) ?? id;
        if (other !== id) report(`payment ${position} of ${key} is both ${other} and ${id}`);
        payments.set(`${position} of ${key}`, id);
      };
      return {
        answered: (operation) => {
          this.#operations.push(operation);
          const { id, key = '', op, outcome } = operation;
          if (outcome !== 'done' || !op.startsWith('pay')) return;
          const [position, previous] = this.#lastReceipt;
          checkPosition(key, position, id);
          if (previous !== undefined) checkPosition(key, position - 1, previous);
        },
        converged: () => {
          const audit = this.#audit;
          for (const violation of audit ? violationsIn(audit.accounts, this.#operations, audit.before) : ['no audit has completed'])
            report(violation);
        },
      };
    },
  };

  audit$(client: Client, id: string, deadline: number): Observable<'audited'> {
    const before = this.#operations.length;
    return readWhenQuiet$(client, id, deadline).pipe(
      // The simulated client would retry only the failed step of an audit.
      catchError((error: Error) => throwError(() => new Error(`the audit failed: ${error.message}`))),
      tap((accounts) => {
        this.#audit = { accounts, before };
      }),
      map(() => 'audited'),
    );
  }

  /** Reduces a receipt to its position, and returns any other answer unchanged. */
  readResult(answer: unknown): unknown {
    return Array.isArray(answer) ? (this.#lastReceipt = answer as unknown as Receipt)[0] : answer;
  }
}
