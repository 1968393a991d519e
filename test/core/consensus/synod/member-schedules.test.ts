import { topology } from '@synod/core';
import type { Message } from '@synod/core/consensus';
import { beforeEach, describe, expect, test } from 'vitest';
import { admitted } from '../../../../packages/core/src/consensus/enrolment/voter-admission.js';
import { genesis } from '../../../../packages/core/src/consensus/membership/configuration-helpers.js';
import { Acceptor } from '../../../../packages/core/src/consensus/synod/acceptor/acceptor.js';
import { Call } from '../../../../packages/core/src/consensus/synod/client/call.js';
import { Learner } from '../../../../packages/core/src/consensus/synod/learner/learner.js';
import type { AcceptorMessage, Propose } from '../../../../packages/core/src/consensus/synod/messages.js';
import { DEFAULTS } from '../../../../packages/core/src/consensus/synod/options.js';
import { placementOf } from '../../../../packages/core/src/consensus/synod/placement.js';
import { enrolledProposer } from '../../../../packages/core/src/consensus/synod/proposer/durable-proposer.js';
import type { Membership } from '../../../../packages/core/src/replication/log/membership.js';
import { ScriptedRoles, utf8 } from './scripted-roles.js';

const rolesOf = (acceptors: readonly string[]) =>
  Object.fromEntries([...acceptors.map((node) => [node, ['acceptor']]), ...['A', 'B', 'C'].map((node) => [node, ['proposer', 'learner']])]);

/** A scripted Synod that follows the membership of a log. B is the proposer on the node of the log's leader. */
class ChangingSchedule extends ScriptedRoles {
  #membership: Membership;

  constructor() {
    const began = topology(rolesOf(['a1', 'a2', 'a3']));
    const placement = (joins: boolean) => ({ ...placementOf(began, 'all', undefined, joins), follows: true });
    super({
      roles: rolesOf(['a1', 'a2', 'a3', 'b2', 'b3']),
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
    return this.sendFromClient(node, 'learner', { kind: 'propose', call } satisfies Propose);
  }

  /** Completes a membership change to these acceptors, without notifying A. */
  change(...acceptors: string[]): this {
    const { newest, settled } = this.#membership;
    const known = new Map(newest.members.map((member) => [member.node, member]));
    const proposers = newest.members.filter(({ roles }) => roles.includes('proposer'));
    const members = acceptors.map((node) => known.get(node) ?? { node, data: `${node}#1`, roles: ['acceptor'], at: '' });
    const next = { version: newest.version + 1, era: newest.era + 1, members: [...proposers, ...members] };
    this.#announce({ newest: next, before: newest, settled }, 'a1', 'a2', 'a3', 'b2', 'b3', 'B', 'C');
    for (let times = 0; times < 20; times++)
      this.sendFromClient('B', 'proposer', { kind: 'takeStates', membership: this.#membership } as Message).#runWithoutA(100);
    return this.#announce({ ...this.#membership, settled: { era: next.era, floor: 0 } }, ...acceptors, 'B', 'C');
  }

  /** Sends the current membership to A. */
  informA(): this {
    return this.#announce(this.#membership, 'A');
  }

  #announce(membership: Membership, ...nodes: string[]): this {
    this.#membership = membership;
    for (const node of nodes)
      for (const role of ['acceptor', 'proposer', 'learner']) this.sendFromClient(node, role, { kind: 'members', membership } as Message);
    return this.#runWithoutA(1000);
  }

  #runWithoutA(ms: number): this {
    for (let i = 0; i < ms; i += 10) {
      this.take(({ from, to }) => from.node !== to.node && [from.node, to.node].includes('A'));
      this.runFor(10);
    }
    return this;
  }
}

describe('a proposer that learns of two membership changes at once', () => {
  let s: ChangingSchedule;
  beforeEach(() => {
    s = new ChangingSchedule();
    s.propose('A', 'x');
  });

  test.each([
    ['is decided', 'y'],
    ['is not decided', undefined],
  ])('handles late promises from the first members, when another value %s', (_, other) => {
    s.deliver('prepare', 'A', 'a1,a2,a3');
    const late = s.take(({ message }) => message.kind === 'promise');
    expect(late).toHaveLength(3);
    if (other !== undefined) s.propose('B', other);
    s.change('a1', 'a2', 'b3').change('a1', 'b2', 'b3').informA();
    for (const envelope of late) s.deliverEnvelope(envelope);
    s.runFor(20_000).propose('C', 'z').runFor(20_000);
    expect([s.decided.get('A'), s.decided.get('C')]).toEqual([other ?? 'x', other ?? 'x']);
  });

  test('decides nothing with late votes of the first members', () => {
    s.deliver('prepare', 'A', 'a1,a2,a3');
    s.answersTo('A', 'proposer');
    // a3 votes. The other acceptors receive the proposal only after they have left, or in a later term.
    s.deliver('accept', 'A', 'a3');
    const late = s.take(
      ({ message, to, from }) => (message.kind === 'accept' && to.node !== 'a3') || (message.kind === 'accepted' && from.node === 'a3'),
    );
    s.propose('B', 'y');
    s.change('a1', 'a2', 'b3').change('a1', 'b2', 'b3');
    for (const envelope of late) s.deliverEnvelope(envelope);
    s.runFor(20_000).informA().propose('C', 'z').runFor(20_000);
    expect([s.decided.get('A'), s.decided.get('B'), s.decided.get('C')]).toEqual(['y', 'y', 'y']);
  });
});
