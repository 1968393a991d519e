import type { Program } from '../program.js';
import { TEST_PLACES } from '../snippets.js';

const OBSERVED = 'export const observed: unknown[] = [];';
const TEST_BED = "import { durableActors } from '@synod/durable-actors';\nimport { testActors } from '@synod/durable-actors/testing';";
const PRINTS = { 'console.log(': 'observed.push(' };

export const DURABLE_ACTORS_PROGRAMS: Readonly<Record<string, readonly Program[]>> = {
  'packages/durable-actors/README.md': [
    { before: OBSERVED, replace: PRINTS, expected: [100, 'OVERDRAWN'] },
    { before: OBSERVED, replace: PRINTS, expected: ['hello'] },
    {
      before: TEST_BED,
      after: `const { actors, advance } = await testActors(durableActors({ actors: { Show, Booking } }));
for (const key of ['first', 'second']) await actors.Booking(key).book('Hamlet').then(() => advance());
export const observed = [await actors.Booking.state('first'), await actors.Booking.state('second')];`,
      expected: [{ status: 'seat 1 in Hamlet' }, { status: 'SOLD_OUT' }],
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
      before: [
        "import { DurableActor, durableActors } from '@synod/durable-actors';",
        "import { testActors } from '@synod/durable-actors/testing';",
        "class OldUser extends DurableActor { state = { name: '' }; rename(name: string) { this.state.name = name; } }",
      ].join('\n'),
      after: `const old = await testActors(durableActors({ actors: { User: OldUser } }));
await old.actors.User('u').rename('a b');
export const observed = await (await old.deploy(durableActors({ actors: { User } }))).actors.User.state('u');`,
      expected: { names: ['a', 'b'], visits: 0 },
    },
    { before: OBSERVED, replace: PRINTS, expected: [{ isActive: false }] },
  ],
  'docs/tutorial-durable-actors.md': [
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
    {
      before: [
        "import { once } from 'node:events';",
        "import type { AddressInfo } from 'node:net';",
        "import { DurableActor } from '@synod/durable-actors';",
        TEST_PLACES.replace('peers =', 'endpoints ='),
      ].join('\n'),
      replace: {
        "import { Order, Stock } from './order.js';": `class Stock extends DurableActor { state = {}; }
class Order extends DurableActor { state = { item: '' }; place(item: string) { return (this.state = { item }); } pay(_card: string) { return this.state; } }`,
        "{ a: '127.0.0.1:7121', b: '127.0.0.1:7122', c: '127.0.0.1:7123' }": '{ a: new URL(endpoints.a).host }',
        'process.env.NODE_ID': "'a'",
        "colocated(['a', 'b', 'c'])": "colocated(['a'])",
        'directory: `./data/': 'directory: place.directory + `/',
        'Number(process.env.PORT)': '0',
        'console.log(': 'void (',
      },
      after: `await once(server, 'listening');
await actors.Order('first call', { deadline: 120_000 }).pay('valid');
const url = 'http://127.0.0.1:' + (server.address() as AddressInfo).port;
await (await fetch(url + '/orders/o-1/place/lamp', { method: 'POST' })).text();
export const observed = await (await fetch(url + '/orders/o-1')).json();
server.close();
await node.stop();
await place.remove();`,
      expected: { item: 'lamp' },
    },
  ],
};
