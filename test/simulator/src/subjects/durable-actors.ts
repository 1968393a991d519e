import { decorate, Group, type Topology } from '@synod/core';
import { STATE_MACHINE } from '@synod/core/consensus';
import type { Model, NodeParts, Subject, Workload } from '@synod/core/simulation';
import { type ActorClass, type DurableActorsClient, durableActors } from '@synod/durable-actors';
import { logStorage } from '@synod/storage-file/log';
import { ContainerModule } from 'inversify';
import { EMPTY, ignoreElements, merge, onErrorResumeNextWith } from 'rxjs';
import { boundedQueues } from '../../../../packages/core/dist/simulation/invariants/bounded-queues.js';
import type { ActorStore } from '../../../../packages/durable-actors/dist/store/actor-store.js';
import { ACCOUNT_KEYS, accountClassOn, type BankAccount } from '../actors/accounts.js';
import { ActorOperator } from '../actors/actor-operator.js';
import { Auditor } from '../actors/auditor.js';
import { cartClassesOn, type ShoppingCart } from '../actors/carts.js';
import { ignoringMembers, stallingClients, timingOutCommands } from '../actors/faults.js';
import { KeyChecker } from '../actors/key-checker.js';
import { ActorEnvironment } from '../actors/observed-actor.js';
import { TurnChecker } from '../actors/turn-checker.js';
import { type VoucherBook, voucherClassOn } from '../actors/vouchers.js';
import { OUTSIDE, SMALL_LOG, small } from './common.js';
import { type LogKit, MULTI_PAXOS } from './log-kits.js';

type Client = DurableActorsClient<{ Account: ActorClass<BankAccount>; Cart: ActorClass<ShoppingCart>; Vouchers: ActorClass<VoucherBook> }>;

const CART_KEYS = ['p', 'q'];
const CART_METHODS = ['add', 'add', 'addSlowly', 'addSlowly', 'peek', 'peek', 'peek', 'clear'];
const READS = ['count', 'peek', 'order', 'audit'];
/** The default, and the shortest lease, which most faults outlast. */
const LEASES_MS = [4000, 1000, 1000];
/** Shorter than most jobs, so that a deploy also aborts turns. */
const DRAIN_TIMEOUT_MS = 400;
/** Only a jump of log time ends the longest retention. The smallest budget holds four of the keys. */
const KEY_RETENTIONS_MS = [100, 400, 1500, 60_000];
const KEY_BUDGETS_BYTES = [1700, 100_000];

/** Each account counts its payments, and each cart its items. */
const model: Model<number> = {
  initial: 0,
  step: (count, { op }) => {
    const state = op === 'clear' ? 0 : count + Number(!READS.includes(op));
    return { state, result: op === 'audit' ? 'audited' : state };
  },
  readOnly: ({ op }) => READS.includes(op),
  effect: ({ op }) => (READS.includes(op) ? 'none' : op === 'clear' ? 'clear' : 'add'),
  partition: ({ key }) => key,
};

const workloadOf = (auditor: Auditor, owners: 'right' | 'wrong', keys: KeyChecker | undefined): Workload<Client> => ({
  next: (random, id) => {
    if (random.chance(500)) return { op: random.chance(60) ? 'order' : random.pick(CART_METHODS), key: random.pick(CART_KEYS), arg: [id] };
    const op = random.chance(50) ? 'paySlowly' : random.pick(['pay', 'count']);
    return { op, key: random.pick(ACCOUNT_KEYS), ...(op !== 'count' && { arg: [id, random.pick(ACCOUNT_KEYS)] }) };
  },
  ask: (client, { op, key = '', arg }, deadline) => {
    if (op === 'audit') return auditor.audit$(client, arg as string, deadline);
    keys?.startCall(client.Vouchers, deadline);
    if (CART_KEYS.includes(key)) return client.Cart.call$(key, op as 'peek', arg as [string], { deadline });
    if (op === 'count') return client.Account.call$(key, op, [], { deadline });
    // The payment is pipelined after a commit that another owner may beat.
    const visit$ = owners === 'wrong' ? client.Account.call$(key, 'visit', [], { deadline }) : EMPTY;
    return merge(
      visit$.pipe(ignoreElements(), onErrorResumeNextWith()),
      client.Account.call$(key, op as 'pay', arg as [string, string], { deadline }),
    );
  },
  readResult: (answer) => auditor.readResult(answer),
  probe: (id) => ({ op: 'audit', key: 'auditor', arg: id }),
});

/**
 * Accounts that pay each other by messages and set a timer for each payment, and carts that are deleted, re-created and start long jobs.
 * With `wrong` owners, every member runs the calls of every actor. With `hasKeys`, a keyed call accompanies each operation.
 */
export const durableActorsOn = (
  placed: Topology,
  owners: 'right' | 'wrong' = 'right',
  kit: LogKit = MULTI_PAXOS,
  hasKeys = false,
): Subject<Client> => {
  const [auditor, checker, operator] = [new Auditor(), new TurnChecker(), new ActorOperator()];
  const keys = hasKeys ? new KeyChecker() : undefined;
  // Every host writes, and one whose log session is evicted again and again cannot keep a lease.
  const settings = { ...small(placed), sessions: { sessions: placed.nodes.length + OUTSIDE.length, outstanding: 8 } };

  const partOf = (incarnation: NodeParts) => {
    const environment = new ActorEnvironment(incarnation, checker);
    const idempotencyRetention = keys ? incarnation.random.pick(KEY_RETENTIONS_MS) : 0;
    const part = durableActors({
      actors: {
        Account: accountClassOn(environment),
        ...cartClassesOn(environment, operator.runsNewCode(incarnation)),
        ...(keys && { Vouchers: voucherClassOn(environment, keys, idempotencyRetention) }),
      },
      ...(keys && { idempotencyRetention, maxIdempotencyBytes: incarnation.random.pick(KEY_BUDGETS_BYTES) }),
      protocol: kit.protocol(settings),
      leaseTimeout: incarnation.random.pick(LEASES_MS),
      drainTimeout: DRAIN_TIMEOUT_MS,
      minBackoff: 20,
      maxBackoff: 100,
      maxAttempts: 1000,
    });
    const observer = new ContainerModule(({ onActivation }) =>
      onActivation(STATE_MACHINE, (_context, machine) => {
        checker.observeReplica(incarnation, machine as ActorStore);
        keys?.observeReplica(machine as ActorStore);
        return machine;
      }),
    );
    const { innerGroup, companions } = part;
    const parts = [...innerGroup.parts, ...kit.parts(), observer, timingOutCommands(incarnation, () => operator.isActive)];
    return { innerGroup: new Group(innerGroup.name, parts), companions, on: part.on.bind(part) };
  };

  return {
    topology: placed,
    // `simulate` accepts the whole part, although `Subject` declares only groups.
    group: partOf as never,
    besides: (incarnation) => [
      decorate('durable-actors', owners === 'wrong' ? ignoringMembers(placed) : stallingClients(placed, incarnation)),
    ],
    storage: ({ disk }) => logStorage({ disk, ...SMALL_LOG }),
    workload: workloadOf(auditor, owners, keys),
    operate: operator.operate,
    model: model as Model<unknown>,
    phrasebook: kit.phrasebook,
    invariants: [
      auditor.invariant,
      ...checker.invariants,
      ...(keys ? [keys.invariant] : []),
      boundedQueues(),
      ...kit.invariants(placed, settings),
    ],
    coverage: [...checker.coverage, ...(keys?.coverage ?? [])],
    clientNodes: OUTSIDE,
  };
};
