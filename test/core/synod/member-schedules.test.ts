import { topology } from '@synod/core';
import type { Message } from '@synod/core/consensus';
import { beforeEach, describe, expect, test } from 'vitest';
import { admitted } from '../../../packages/core/src/consensus/enrolment/voter-admission.js';
import { genesis } from '../../../packages/core/src/consensus/membership/configuration-helpers.js';
import { Acceptor } from '../../../packages/core/src/consensus/synod/acceptor/acceptor.js';
import { Call } from '../../../packages/core/src/consensus/synod/client/call-type.js';
import { Learner } from '../../../packages/core/src/consensus/synod/learner/learner.js';
import type { AcceptorMessage, Propose } from '../../../packages/core/src/consensus/synod/messages.js';
import { DEFAULTS } from '../../../packages/core/src/consensus/synod/options.js';
import { placementOf } from '../../../packages/core/src/consensus/synod/placement.js';
import { enrolledProposer } from '../../../packages/core/src/consensus/synod/proposer/durable-proposer.js';
import type { Membership } from '../../../packages/core/src/replication/log/membership-types-and-codecs.js';
import { ScriptedRoles, utf8 } from './scripted-roles.js';

const seats = (acceptors: readonly string[]) =>
  Object.fromEntries([...acceptors.map((node) => [node, ['acceptor']]), ...['A', 'B', 'C'].map((node) => [node, ['proposer', 'learner']])]);

/** The Synod beside a log, whose members change. The proposer on the node of the log's leader is B. */
class Following extends ScriptedRoles {
  #membership: Membership;

  constructor() {
    const began = topology(seats(['a1', 'a2', 'a3']));
    const placement = (joins: boolean) => ({ ...placementOf(began, 'all', undefined, joins), follows: true });
    super({
      roles: seats(['a1', 'a2', 'a3', 'b2', 'b3']),
      make: (role, context, effects) => {
        const first = placement(context.self.node.startsWith('b'));
        if (role === 'acceptor') return admitted<AcceptorMessage>(new Acceptor(context, effects, first, DEFAULTS));
        if (role === 'proposer') return enrolledProposer(context, effects, first, DEFAULTS);
        return new Learner(context, effects, first, DEFAULTS);
      },
      traced: () => {},
    });
    this.#membership = genesis(began);
  }

  propose(node: string, value: string): this {
    const call = new Call(utf8.encode(value), this.now, this.now + 600_000, { resolve: () => {}, reject: () => {} });
    return this.say(node, 'learner', { kind: 'propose', call } satisfies Propose);
  }

  /** These are the acceptors from now on. What there was to take over is taken over. A hears nothing of it. */
  change(...acceptors: string[]): this {
    const { newest, settled } = this.#membership;
    const known = new Map(newest.members.map((member) => [member.node, member]));
    const proposers = newest.members.filter(({ roles }) => roles.includes('proposer'));
    const members = acceptors.map((node) => known.get(node) ?? { node, data: `${node}#1`, roles: ['acceptor'], at: '' });
    const next = { version: newest.version + 1, era: newest.era + 1, members: [...proposers, ...members] };
    this.#hear({ newest: next, before: newest, settled }, 'a1', 'a2', 'a3', 'b2', 'b3', 'B', 'C');
    for (let times = 0; times < 20; times++)
      this.say('B', 'proposer', { kind: 'takeStates', membership: this.#membership } as Message).#live(100);
    return this.#hear({ ...this.#membership, settled: { era: next.era, floor: 0 } }, ...acceptors, 'B', 'C');
  }

  /** A hears who the members are by now. */
  tell(): this {
    return this.#hear(this.#membership, 'A');
  }

  #hear(membership: Membership, ...nodes: string[]): this {
    this.#membership = membership;
    for (const node of nodes)
      for (const role of ['acceptor', 'proposer', 'learner']) this.say(node, role, { kind: 'members', membership } as Message);
    return this.#live(1000);
  }

  #live(ms: number): this {
    for (let i = 0; i < ms; i += 10) {
      this.take(({ from, to }) => from.node !== to.node && [from.node, to.node].includes('A'));
      this.runFor(10);
    }
    return this;
  }
}

describe('a proposer that hears of two changes of members at once', () => {
  let s: Following;
  beforeEach(() => {
    s = new Following();
    s.propose('A', 'x');
  });

  test.each([
    ['is decided', 'y'],
    ['is not', undefined],
  ])('takes a late promise of the first members, where something %s meanwhile', (_, other) => {
    s.deliver('prepare', 'A', 'a1,a2,a3');
    const late = s.take(({ message }) => message.kind === 'promise');
    expect(late).toHaveLength(3);
    if (other !== undefined) s.propose('B', other);
    s.change('a1', 'a2', 'b3').change('a1', 'b2', 'b3').tell();
    for (const said of late) s.hand(said);
    s.runFor(20_000).propose('C', 'z').runFor(20_000);
    expect([s.told.get('A'), s.told.get('C')]).toEqual([other ?? 'x', other ?? 'x']);
  });

  test('decides nothing with late votes of the first members', () => {
    s.deliver('prepare', 'A', 'a1,a2,a3');
    s.answersTo('A', 'proposer');
    // a3 votes, and the others hear of that proposal when they count no more, or only in a later term.
    s.deliver('accept', 'A', 'a3');
    const late = s.take(
      ({ message, to, from }) => (message.kind === 'accept' && to.node !== 'a3') || (message.kind === 'accepted' && from.node === 'a3'),
    );
    s.propose('B', 'y');
    s.change('a1', 'a2', 'b3').change('a1', 'b2', 'b3');
    for (const said of late) s.hand(said);
    s.runFor(20_000).tell().propose('C', 'z').runFor(20_000);
    expect([s.told.get('A'), s.told.get('B'), s.told.get('C')]).toEqual(['y', 'y', 'y']);
  });
});
