import { blocksOf, withPackagesOfClone } from '../blocks.js';
import type { Program } from '../program.js';

const OBSERVED = 'export const observed: unknown[] = [];';
const TEST_BED = "import { durableActors } from '@synod/durable-actors';\nimport { testActors } from '@synod/durable-actors/testing';";
const BASE_CLASS = "import { DurableActor } from '@synod/durable-actors';";
/** `runNode` takes over its process, so `durable-actors.e2e.test.ts` runs the programs that call it. */
const TYPE_CHECK_ONLY = { 'await runNode(': 'export const run = () => runNode(' };
const PRINTS = { 'console.log(': 'observed.push(' };

/** Returns the first TypeScript block of a page, on which later blocks build. */
const firstBlockOf = (page: string): string => withPackagesOfClone(blocksOf(page).find(({ language }) => language === 'ts')?.code ?? '');

/** The overview's program, up to the start of its node. */
const [BANK] = firstBlockOf('packages/durable-actors/README.md').split('console.log(');
const ROOM = firstBlockOf('packages/durable-actors/histories-and-tasks.md');
const USER = blocksOf('packages/durable-actors/state.md').find(({ code }) => code.startsWith('class User'))?.code;
const TRIAL = firstBlockOf('packages/durable-actors/testing.md');
const ORDER = firstBlockOf('packages/durable-actors/tutorial.md');

export const DURABLE_ACTORS_PROGRAMS: Readonly<Record<string, readonly Program[]>> = {
  'packages/durable-actors/README.md': [{ before: OBSERVED, replace: PRINTS, expected: [100] }],
  'packages/durable-actors/calls.md': [
    { before: `${OBSERVED}\n${BANK}`, replace: PRINTS, after: 'await node.stop();', expected: [{ balance: 60 }] },
    {
      before: `${OBSERVED}\n${BANK}\nconst actors = node.of(bank);`,
      replace: PRINTS,
      after: 'await node.stop();',
      expected: ['OVERDRAWN'],
    },
    {
      before: `${OBSERVED}\n${BANK}\nconst actors = node.of(bank);`,
      replace: PRINTS,
      after: 'await node.stop();',
      expected: [{ balance: 10 }],
    },
  ],
  'packages/durable-actors/state.md': [
    {
      before: TEST_BED,
      after: `const { actors } = await testActors(durableActors({ actors: { Cart } }));
await actors.Cart('ada').add('lamp', 2);
export const observed = [await actors.Cart.state('ada')];
await actors.Cart('ada').clear();
observed.push(await actors.Cart.state('ada'));`,
      expected: [{ items: new Map([['lamp', 2]]) }, { items: new Map() }],
    },
    // The next program runs this class.
    { before: BASE_CLASS },
    {
      before: `${OBSERVED}\n${TEST_BED}\n${BASE_CLASS}\n${USER}
class OldUser extends DurableActor { state = { name: '' }; rename(name: string) { this.state.name = name; } }`,
      replace: PRINTS,
      expected: [{ names: ['Ada', 'Lovelace'], visits: 0 }],
    },
  ],
  'packages/durable-actors/messages-and-timers.md': [
    {
      before: TEST_BED,
      after: `const { actors, advance } = await testActors(durableActors({ actors: { Show, Booking } }));
for (const key of ['first', 'second']) await actors.Booking(key).book('Hamlet').then(() => advance());
export const observed = [await actors.Booking.state('first'), await actors.Booking.state('second')];`,
      expected: [{ status: 'seat 1 in Hamlet' }, { status: 'SOLD_OUT' }],
    },
    {
      before: TEST_BED,
      after: `const { actors, advance, now } = await testActors(durableActors({ actors: { Subscription } }));
const owedAfter = (days: number) => advance(days * DAY).then(async () => (await actors.Subscription.state('ada'))?.owed ?? 0);
for (const days of [2, 7]) await actors.Subscription('ada').start(new Date(now() + days * DAY), 9);
export const observed = [await owedAfter(6), await owedAfter(1), await owedAfter(60)];
await actors.Subscription('ada').cancel();
observed.push(await owedAfter(60));
await actors.Subscription('ada').start(new Date(now() - DAY), 5);
observed.push(await owedAfter(0));`,
      expected: [0, 9, 27, 27, 32],
    },
  ],
  'packages/durable-actors/histories-and-tasks.md': [
    // The next program runs this class.
    {},
    {
      before: `${OBSERVED}\n${TEST_BED}\n${ROOM}
const { actors } = await testActors(durableActors({ actors: { Room } }));
for (let i = 1; i <= 53; i++) await actors.Room('lobby').post('ada', 'post ' + i);`,
      replace: { 'console.log(cursor, entry.text);': 'observed.push(typeof cursor, entry.text);\nbreak;' },
      expected: ['string', 'post 4'],
    },
    {
      before: `${TEST_BED}
async function* streamAnswer(prompt: string, _signal: AbortSignal) { yield prompt; }`,
      after: `const { actors, advance } = await testActors(durableActors({ actors: { Conversation } }));
await actors.Conversation('c').ask('echo');
await advance();
export const observed = [await actors.Conversation.state('c'), (await actors.Conversation.history('c', 'chunks').next()).value.entry];`,
      expected: [{ isAnswering: false }, { attempt: 1, text: 'echo' }],
    },
    {
      before: `${TEST_BED}
import { actorContext, DurableActor } from '@synod/durable-actors';
const keys: string[] = [];
const payments = { charge: async (amount: number, options: { idempotencyKey: string }) => amount * keys.push(options.idempotencyKey) };
class Order extends DurableActor {
  state = { receipt: 0 };
  readonly ctx = actorContext(this);
  pay() { this.ctx.startTask('pay').charge(7); }
  markPaid(receipt: number) { this.state.receipt = receipt; }
  async charge(amount: number) {`,
      after: `if (this.ctx.attempt === 1) throw new Error('the task starts again');
} }
const { actors, advance } = await testActors(durableActors({ actors: { Order } }));
await actors.Order('o').pay();
await advance(1000);
export const observed = [await actors.Order.state('o'), new Set(keys).size];`,
      expected: [{ receipt: 14 }, 1],
    },
  ],
  'packages/durable-actors/outside-effects.md': [
    {
      before: `${TEST_BED}
const [keys, statuses]: [unknown[], number[]] = [[], [503, 200, 402]];
const fetch = async (_url: string, { headers }: RequestInit) => {
  keys.push(new Headers(headers).get('Idempotency-Key'));
  return new Response(null, { status: statuses.shift() as number });
};`,
      after: `const { actors, advance } = await testActors(durableActors({ actors: { Order } }));
for (const key of ['o-1', 'o-2']) await actors.Order(key).pay(40).then(() => advance(60_000));
export const observed = [await actors.Order.state('o-1'), await actors.Order.state('o-2'), keys.map((key) => keys.indexOf(key))];`,
      expected: [{ status: 'paid' }, { status: 'failed: card declined' }, [0, 0, 2]],
    },
  ],
  'packages/durable-actors/testing.md': [
    // The next program runs this file.
    {},
    {
      before: `${TRIAL}\nconst test = (_title: string, body: () => Promise<void>) => body().then(() => 'passed');`,
      replace: {
        '{ expect, test }': '{ expect }',
        "import { DAY, type Mailer, servicesWith, trials } from './trial.ts';": '',
        "test('a trial": "export const observed = await test('a trial",
      },
      expected: 'passed',
    },
  ],
  'packages/durable-actors/operations.md': [
    { before: TRIAL, replace: { "import { servicesWith, trials } from './trial.ts';": '', ...TYPE_CHECK_ONLY } },
    {
      before: `${TEST_BED}\n${BASE_CLASS}\nclass Order extends DurableActor {}`,
      after: 'export const observed = shop.options.onDisk;',
      expected: true,
    },
  ],
  'packages/durable-actors/tutorial.md': [
    {
      before: "import { durableActors } from '@synod/durable-actors';\nimport { testActors } from '@synod/durable-actors/testing';",
      replace: { 'sleep(20_000': 'sleep(1', 'console.log(': 'void (' },
      after: `const { actors, advance } = await testActors(durableActors({ actors: { Order, Stock } }));
const statusOf = async (key: string) => (await actors.Order.state(key))?.status;
for (const key of ['o-1', 'o-2', 'o-3', 'o-4']) {
  await actors.Order(key).place('lamp');
  await advance(0);
}
await actors.Order('o-1').pay('declined');
await advance(0);
export const observed: unknown[] = [await statusOf('o-4'), await statusOf('o-1'), await actors.Stock.state('lamp')];
await actors.Order('o-2').pay('valid');
await advance(120_000);
observed.push(await statusOf('o-2'), await statusOf('o-3'), await actors.Stock.state('lamp'));`,
      expected: [
        'rejected: sold out',
        'cancelled: card declined',
        { available: 1 },
        'paid',
        'cancelled: not paid in time',
        { available: 2 },
      ],
    },
    { before: ORDER, replace: { "import { Order, Stock } from './order.ts';": '', ...TYPE_CHECK_ONLY } },
  ],
};
