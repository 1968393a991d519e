import { colocated, silentLogger } from '@synod/core';
import { type ActorContext, Effects } from '@synod/core/consensus';
import { describe, expect, test } from 'vitest';
import { beginOf } from '../../../../../packages/core/src/consensus/ballot.js';
import type { Admission } from '../../../../../packages/core/src/consensus/enrolment/voter-admission.js';
import { genesis } from '../../../../../packages/core/src/consensus/membership/configuration-helpers.js';
import { LogVotingEligibility } from '../../../../../packages/core/src/consensus/multi-paxos/members/acceptor-voting-eligibility.js';
import { Roster } from '../../../../../packages/core/src/consensus/multi-paxos/members/membership-view.js';
import { placementOf } from '../../../../../packages/core/src/consensus/multi-paxos/role-placement.js';
import { majority } from '../../../../../packages/core/src/consensus/quorums/majority.js';
import type { GroupQuorums } from '../../../../../packages/core/src/consensus/quorums/rule-serialization.js';
import {
  FOUNDER_GENERATION,
  type Membership,
  type QuorumRule,
} from '../../../../../packages/core/src/replication/log/membership-types-and-codecs.js';
import { AcceptorBench, addressOf } from '../../synod.js';

/** The members after so many changes, each of which is settled. */
const after = (changes: number, data: Readonly<Record<string, string>>, floor = 0): Membership => ({
  newest: {
    version: changes,
    era: changes,
    members: Object.entries(data).map(([node, data]) => ({ node, data, roles: ['acceptor'], at: '' })),
  },
  settled: { era: changes, floor },
});

const kinds = (messages: readonly { readonly kind: string }[]): string[] => messages.map(({ kind }) => kind);

describe('an acceptor that has heard of a change of members', () => {
  const told = (membership: Membership): AcceptorBench => {
    const acceptor = new AcceptorBench('a1', ['a1', 'a2']);
    acceptor.tell({ kind: 'members', membership });
    acceptor.restart();
    return acceptor;
  };
  const at = (era: number) => ({ round: beginOf(era) + 1, node: 'A' });
  const heartbeat = (era: number) => ({ kind: 'heartbeat', ballot: at(era), round: 1, commit: 0, truncate: 0 }) as const;
  const probe = (era: number) => ({ kind: 'probe', nonce: 1, silence: 500, era }) as const;

  test('tells that to leaders of an era that is past, and to nobody else', () => {
    const acceptor = told(after(1, { a1: FOUNDER_GENERATION, a2: FOUNDER_GENERATION }));
    expect(kinds(acceptor.tell(heartbeat(0)))).toEqual(['members', 'nack']);
    expect(kinds(acceptor.tell(heartbeat(1)))).toEqual(['heard']);
    expect(kinds(acceptor.tell(probe(1)))).toEqual(['probed']);
    acceptor.start();
    expect(kinds(acceptor.tell(heartbeat(1)))).toEqual([]);
  });

  test('tells a new leader that all is forgotten below which the members were settled', () => {
    const acceptor = told(after(1, { a1: FOUNDER_GENERATION, a2: FOUNDER_GENERATION }, 7));
    expect(acceptor.tell({ kind: 'prepare', ballot: at(1), nonce: 1, from: 0 })).toMatchObject([{ kind: 'promise', truncated: 7 }]);
  });

  test.each([
    ['one that the cluster began with', FOUNDER_GENERATION],
    ['a newcomer', 'first'],
  ])('keeps its records of others at the next change: %s', (_, data) => {
    const acceptor = told(after(1, { a1: data, a2: FOUNDER_GENERATION }));
    const enrol = (generation: string) =>
      acceptor.tell({ kind: 'enrol', generation, epochs: { first: 1, nonces: [0] } }, addressOf('a2', 'acceptor'));
    expect(enrol('right')[0]).toMatchObject({ kind: 'enrolled', generation: 'right' });
    acceptor.tell({ kind: 'members', membership: after(2, { a1: data, a2: FOUNDER_GENERATION }) });
    expect(enrol('other')[0]).toMatchObject({ kind: 'enrolled', generation: 'right' });
  });
});

describe('the rights of an acceptor in a cluster that began with a, b and c', () => {
  const rightsOf = (node: string, quorums: GroupQuorums | 'of the same nodes' = majority) => {
    const said: string[] = [];
    const context = {
      self: addressOf(node, 'acceptor'),
      generation: 'first',
      address: (role: string, other = node) => addressOf(other, role),
      logger: { ...silentLogger, warn: () => void said.push('warning') },
    } as unknown as ActorContext;
    const effects = new Effects((effect) => {
      if (effect.effect === 'send') said.push(`${effect.message.kind} → ${effect.to.node}`);
      if (effect.effect === 'startTimer') said.push('timer');
    });
    const began = colocated(['a', 'b', 'c']);
    const admission = { listedIn: () => {}, settled: () => {}, mayVoteIn: () => true } as unknown as Admission;
    const roster = new Roster(placementOf(began), began, quorums === 'of the same nodes' ? undefined : quorums);
    const rights = new LogVotingEligibility(
      context,
      effects as Effects<never>,
      roster,
      () => admission,
      () => true,
    );
    return { rights, said: () => said.splice(0) };
  };
  const announced = ['newcomer → a', 'newcomer → b', 'newcomer → c'];

  test('need no word as long as it is a member', () => {
    const { rights, said } = rightsOf('a');
    rights.start();
    expect(said()).toEqual([]);
  });

  test('are asked for at once if the others refuse its data, and then by timer alone', () => {
    const { rights, said } = rightsOf('a');
    for (let times = 0; times < 2; times++) rights.refused();
    expect(said()).toEqual(announced);
  });

  test('are not asked for where members never change', () => {
    const { rights, said } = rightsOf('a', 'of the same nodes');
    rights.refused();
    expect(said()).toEqual([]);
  });

  test('are asked for again and again by who is no member', () => {
    const { rights, said } = rightsOf('d');
    rights.start();
    expect(said()).toEqual([...announced, 'timer']);
  });

  test('end with a warning, once, where the log names quorums that it does not know', () => {
    const { rights, said } = rightsOf('a', (acceptors, rule) => {
      if (rule !== undefined) throw new Error('unknown');
      return majority(acceptors);
    });
    const { newest, settled } = genesis(colocated(['a', 'b', 'c']));
    const changed = (version: number, quorums?: QuorumRule): Membership => ({
      newest: { ...newest, version, era: version, ...(quorums && { quorums }) },
      settled,
    });
    rights.learn(changed(1));
    const before = said();
    for (let times = 0; times < 2; times++) rights.learn(changed(2, { name: 'later' }));
    expect([before, said()]).toEqual([[], ['warning']]);
  });
});
