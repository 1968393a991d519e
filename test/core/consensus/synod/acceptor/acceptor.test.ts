import { silentLogger, topology } from '@synod/core';
import { type ActorContext, type Address, Effects, type Message } from '@synod/core/consensus';
import { SeededRandom } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { AddressBook } from '../../../../../packages/core/src/actor/address.js';
import { admitted } from '../../../../../packages/core/src/consensus/enrolment/voter-admission.js';
import { Acceptor } from '../../../../../packages/core/src/consensus/synod/acceptor/acceptor.js';
import type { AcceptorMessage } from '../../../../../packages/core/src/consensus/synod/messages.js';
import { DEFAULTS } from '../../../../../packages/core/src/consensus/synod/options.js';
import { placementOf } from '../../../../../packages/core/src/consensus/synod/placement.js';
import { FOUNDER_GENERATION, type Membership } from '../../../../../packages/core/src/replication/log/membership.js';

const BOOK = new AddressBook(['a', 'b']);
const of = (node: string, role = 'acceptor'): Address => BOOK.of(node, 'decree', role);

/** Starts acceptor b, which is not a founding member, on these records. */
const startAcceptor = (before: readonly Uint8Array[]) => {
  const records = [...before];
  const sent: Message[] = [];
  const context = {
    ...{ self: of('b'), generation: 'of b', gauges: {}, logger: silentLogger, tracing: false, random: new SeededRandom(1) },
    ...{ recovered: { records: before }, now: () => 0, wallClock: () => 0, address: (role: string, node = 'b') => of(node, role) },
  } as ActorContext;
  const effects = new Effects((effect) => {
    if (effect.effect === 'persist') records.push(effect.record);
    if (effect.effect === 'send') sent.push(effect.message);
  });
  const placement = { ...placementOf(topology({ a: ['acceptor', 'proposer', 'learner'] }), 'all', undefined, true), follows: true };
  const role = admitted<AcceptorMessage>(new Acceptor(context, effects, placement, DEFAULTS));
  role.start?.();
  const send = (message: AcceptorMessage): Message | undefined => {
    (role as unknown as Record<string, (message: Message, from: Address) => void>)[message.kind]?.(message, of('a'));
    return sent.findLast(({ kind }) => kind === 'enrolled');
  };
  return { records, send };
};

test('an acceptor that becomes a member drops the generations that it recorded before, even if it crashes between its writes', () => {
  const members = ['a', 'b'].map((node) => ({ node, data: node === 'a' ? FOUNDER_GENERATION : 'of b', roles: ['acceptor'], at: '' }));
  const membership: Membership = { newest: { version: 1, era: 1, members }, settled: { era: 1, floor: 0 } };
  const enrol = (generation: string) => ({ kind: 'enrol', generation, epochs: { first: 1, nonces: [0] } }) as const;
  const first = startAcceptor([]);
  first.send(enrol('old'));
  const before = first.records.length;
  first.send({ kind: 'members', membership });
  expect(first.records.length).toBeGreaterThan(before);
  for (let kept = before; kept <= first.records.length; kept++) {
    const next = startAcceptor(first.records.slice(0, kept));
    next.send({ kind: 'members', membership });
    expect(next.send(enrol('right'))).toMatchObject({ kind: 'enrolled', generation: 'right' });
  }
});
