import { group, localReplica, quorums, stateMachine, type Topology } from '@synod/core';
import { type ListClient, type NodeParts, RecordingMachine, type Subject } from '@synod/core/simulation';
import { type FastPaxosSettings, type FastQuorums, fastMajority } from '@synod/fast-paxos';
import { fastPaxosCoverage, fastPaxosInvariants } from '@synod/fast-paxos/simulation';
import { multiPaxosCoverage } from '../../../../packages/core/dist/simulation/invariants/multi-paxos/coverage.js';
import { fastPaxosPhrases } from '../../../../packages/fast-paxos/dist/log/transcript-templates.js';
import { type Changeable, changeMembers, newQuorums } from '../changing-members.js';
import { fastPaxos } from '../fixed-limit-fast-paxos.js';
import { fastVotesAtTwoBallots, interruptFastVotes } from '../interrupted-fast-votes.js';

import { small, tornTail } from './common.js';
import { changingListOn, listInvariants, listOn, type Parts } from './lists.js';

const replicatedFast =
  (settings: FastPaxosSettings, rule: FastQuorums, parts: Parts = () => []) =>
  ({ recorder }: NodeParts) =>
    group(
      'list',
      fastPaxos(settings),
      stateMachine(() => new RecordingMachine(recorder)),
      localReplica(false),
      quorums(rule),
      ...parts(),
    );

/** The list of `listOn`, over Fast Paxos. */
export const fastListOn = (
  placed: Topology,
  settings: FastPaxosSettings = small(placed),
  rule: FastQuorums = fastMajority,
  parts?: Parts,
): Subject<ListClient> => ({
  ...listOn(placed, small(placed), rule),
  group: replicatedFast(settings, rule, parts),
  phrasebook: fastPaxosPhrases,
  invariants: [...listInvariants, ...fastPaxosInvariants({ topology: placed, settings, quorums: rule })],
  coverage: [...fastPaxosCoverage, ...multiPaxosCoverage({ isRead: ({ op }) => op === 'length' }), tornTail],
});

/** The list over Fast Paxos with membership changes. Acceptors try once to resolve a collision themselves. */
export const changingFastListOn = (placed: Topology): Subject<ListClient & Changeable> => {
  const settings: FastPaxosSettings = { ...small(placed), sessions: { sessions: 10, outstanding: 8 }, fast: { steps: 2, timeout: 60 } };
  const subject = changingListOn(placed, fastMajority);
  return {
    ...subject,
    group: replicatedFast(settings, fastMajority),
    phrasebook: fastPaxosPhrases,
    invariants: [...listInvariants, ...fastPaxosInvariants({ topology: placed, settings, quorums: fastMajority, changing: true })],
    coverage: [...fastPaxosCoverage, ...(subject.coverage ?? []).filter((one) => one !== newQuorums)],
    operate: changeMembers(placed.nodes, fastMajority),
  };
};

/** The list over Fast Paxos, with ballots that change during fast votes. No session is evicted, so that commands take the fast path. */
export const interruptedFastListOn = (placed: Topology): Subject<ListClient> => {
  const subject = fastListOn(placed, { ...small(placed), sessions: { sessions: 100, outstanding: 64 } });
  return { ...subject, coverage: [...(subject.coverage ?? []), fastVotesAtTwoBallots], operate: interruptFastVotes };
};
