import { colocated, silentLogger } from '@synod/core';
import { type ActorContext, Effects } from '@synod/core/consensus';
import { describe, expect, test } from 'vitest';
import { beginOf } from '../../../../../packages/core/src/consensus/ballot.js';
import type { VoterAdmission } from '../../../../../packages/core/src/consensus/enrolment/voter-admission.js';
import { genesis } from '../../../../../packages/core/src/consensus/membership/configuration-helpers.js';
import { LogVotingEligibility } from '../../../../../packages/core/src/consensus/multi-paxos/acceptor/log-voting-eligibility.js';
import { MembershipView } from '../../../../../packages/core/src/consensus/multi-paxos/shared/membership-view.js';
import { placementOf } from '../../../../../packages/core/src/consensus/multi-paxos/shared/role-placement.js';
import { majority } from '../../../../../packages/core/src/consensus/quorums/majority.js';
import type { GroupQuorums } from '../../../../../packages/core/src/consensus/quorums/rule-serialization.js';
import { FOUNDER_GENERATION, type Membership, type QuorumRule } from '../../../../../packages/core/src/replication/log/membership.js';
import { AcceptorBench } from '../../acceptor-bench.js';
import { addressOf, kindsOf } from '../../fixtures.js';

/** Returns the membership after this many settled changes. */
const after = (changes: number, data: Readonly<Record<string, string>>, floor = 0): Membership => ({
  newest: {
    version: changes,
    era: changes,
    members: Object.entries(data).map(([node, data]) => ({ node, data, roles: ['acceptor'], at: '' })),
  },
  settled: { era: changes, floor },
});

describe('an acceptor that has learned of a membership change', () => {
  const informed = (membership: Membership): AcceptorBench => {
    const acceptor = new AcceptorBench('a1', ['a1', 'a2']);
    acceptor.receive({ kind: 'members', membership });
    acceptor.restart();
    return acceptor;
  };
  const at = (era: number) => ({ round: beginOf(era) + 1, node: 'A' });
  const heartbeat = (era: number) => ({ kind: 'heartbeat', ballot: at(era), round: 1, commit: 0, truncate: 0 }) as const;
  const probe = (era: number) => ({ kind: 'probe', nonce: 1, silence: 500, era }) as const;

  test('sends the membership only to leaders of an earlier era', () => {
    const acceptor = informed(after(1, { a1: FOUNDER_GENERATION, a2: FOUNDER_GENERATION }));
    expect(kindsOf(acceptor.receive(heartbeat(0)))).toEqual(['members', 'nack']);
    expect(kindsOf(acceptor.receive(heartbeat(1)))).toEqual(['synod:heartbeatAck']);
    expect(kindsOf(acceptor.receive(probe(1)))).toEqual(['probed']);
    acceptor.start();
    expect(kindsOf(acceptor.receive(heartbeat(1)))).toEqual([]);
  });

  test('reports the floor of the settled era as its truncation point', () => {
    const acceptor = informed(after(1, { a1: FOUNDER_GENERATION, a2: FOUNDER_GENERATION }, 7));
    expect(acceptor.receive({ kind: 'prepare', ballot: at(1), nonce: 1, from: 0 })).toMatchObject([{ kind: 'promise', truncated: 7 }]);
  });

  test.each([
    ['a founding member', FOUNDER_GENERATION],
    ['a newcomer', 'first'],
  ])('keeps its records of others at the next change: %s', (_, data) => {
    const acceptor = informed(after(1, { a1: data, a2: FOUNDER_GENERATION }));
    const enrol = (generation: string) =>
      acceptor.receive({ kind: 'enrol', generation, epochs: { first: 1, nonces: [0] } }, addressOf('a2', 'acceptor'));
    expect(enrol('right')[0]).toMatchObject({ kind: 'enrolled', generation: 'right' });
    acceptor.receive({ kind: 'members', membership: after(2, { a1: data, a2: FOUNDER_GENERATION }) });
    expect(enrol('other')[0]).toMatchObject({ kind: 'enrolled', generation: 'right' });
  });
});

describe('the voting eligibility of an acceptor in a cluster founded by a, b and c', () => {
  const rightsOf = (node: string, quorums: GroupQuorums | 'of the same nodes' = majority) => {
    const sent: string[] = [];
    const context = {
      self: addressOf(node, 'acceptor'),
      generation: 'first',
      address: (role: string, other = node) => addressOf(other, role),
      logger: { ...silentLogger, warn: () => void sent.push('warning') },
    } as unknown as ActorContext;
    const effects = new Effects((effect) => {
      if (effect.effect === 'send') sent.push(`${effect.message.kind} → ${effect.to.node}`);
      if (effect.effect === 'startTimer') sent.push('timer');
    });
    const began = colocated(['a', 'b', 'c']);
    const admission = { enrolInConfiguration: () => {}, settled: () => {}, mayVoteIn: () => true } as unknown as VoterAdmission;
    const membershipView = new MembershipView(placementOf(began), began, quorums === 'of the same nodes' ? undefined : quorums);
    const rights = new LogVotingEligibility(
      context,
      effects as Effects<never>,
      membershipView,
      () => admission,
      () => true,
    );
    return { rights, sent: () => sent.splice(0) };
  };
  const announced = ['synod:nonMemberAvailable → a', 'synod:nonMemberAvailable → b', 'synod:nonMemberAvailable → c'];

  test('needs no announcement while it is a member', () => {
    const { rights, sent } = rightsOf('a');
    rights.start();
    expect(sent()).toEqual([]);
  });

  test('is requested immediately if the others reject its data, and afterwards only by timer', () => {
    const { rights, sent } = rightsOf('a');
    for (let times = 0; times < 2; times++) rights.refused();
    expect(sent()).toEqual(announced);
  });

  test('is not requested if the membership is fixed', () => {
    const { rights, sent } = rightsOf('a', 'of the same nodes');
    rights.refused();
    expect(sent()).toEqual([]);
  });

  test('is not announced by a non-member at its start, and is announced once to each leader when its learner requests it', () => {
    const { rights, sent } = rightsOf('d');
    rights.start();
    rights.learn(rights.membership);
    expect(sent()).toEqual([]);
    rights.announce();
    expect(sent()).toEqual(announced);
  });

  test('ends with a single warning if the log names an unknown quorum rule', () => {
    const { rights, sent } = rightsOf('a', (acceptors, rule) => {
      if (rule !== undefined) throw new Error('unknown');
      return majority(acceptors);
    });
    const { newest, settled } = genesis(colocated(['a', 'b', 'c']));
    const changed = (version: number, quorums?: QuorumRule): Membership => ({
      newest: { ...newest, version, era: version, ...(quorums && { quorums }) },
      settled,
    });
    rights.learn(changed(1));
    const before = sent();
    for (let times = 0; times < 2; times++) rights.learn(changed(2, { name: 'later' }));
    expect([before, sent()]).toEqual([[], ['warning']]);
  });
});
