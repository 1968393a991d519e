import { type ActorContext, type Effect, Effects } from '@synod/core/consensus';
import { SeededRandom } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { AddressBook } from '../../../packages/core/src/actor/address.js';
import { Acceptor } from '../../../packages/fast-paxos/src/synod/acceptor.js';
import { withDefaults } from '../../../packages/fast-paxos/src/synod/options.js';
import { placementOf } from '../../../packages/fast-paxos/src/synod/placement.js';

test('an acceptor ignores votes at an implausibly high ballot, which would make it reject all real ballots', () => {
  const nodes = ['a1', 'a2', 'a3', 'a4', 'a5'];
  const book = new AddressBook(nodes);
  const done: Effect[] = [];
  const context = {
    self: book.of('a1', 'decree', 'acceptor'),
    generation: 'first',
    tracing: false,
    gauges: {},
    now: () => 0,
    random: new SeededRandom(1),
    recovered: { records: [] },
    address: (role: string, node = 'a1') => book.of(node, 'decree', role),
  } as unknown as ActorContext;
  const options = withDefaults({ recovery: { uncoordinated: 1 } });
  const acceptor = new Acceptor(context, new Effects((effect) => done.push(effect)), placementOf({ playing: () => nodes }), options);
  for (const node of nodes)
    acceptor.admission.enrolled(
      { kind: 'enrolled', generation: 'first', recorded: 0, formed: true } as never,
      book.of(node, 'decree', 'acceptor'),
    );
  done.length = 0;
  const vote = (round: number, value: string) =>
    ({ kind: 'accepted', ballot: { round, node: 'a1', step: -2 }, value: new TextEncoder().encode(value) }) as const;
  const votes = (round: number) => {
    for (const [i, node] of nodes.entries()) acceptor.accepted(vote(round, i < 3 ? 'x' : 'y'), book.of(node, 'decree', 'acceptor'));
    return done.splice(0).some(({ effect }) => effect === 'persist');
  };
  expect([votes(2 ** 40), votes(1)]).toEqual([false, true]);
});
