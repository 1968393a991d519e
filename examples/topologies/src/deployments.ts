import { counts, grid, majority, type Quorums, sets, weighted } from 'synod';

/** Stands for the node that leads at the time of the failure. */
export const LEADER = 'the leader';

/** The roles of each node, and the failures that the deployment tolerates. */
export interface Deployment {
  readonly about: string;
  readonly roles: Readonly<Record<string, readonly string[]>>;
  readonly quorums: Quorums;
  /** The nodes that are killed together while commands continue: names, or `LEADER`. */
  readonly loses: readonly string[];
}

const ALL = ['proposer', 'leader', 'acceptor', 'learner'];
const ACCEPTOR = ['acceptor'];
const LEADER_ONLY = ['leader'];
const LEARNER = ['learner'];
/** A non-voting replica: it learns decisions, and answers queries on its own node. */
const READ_REPLICA = ['proposer', 'learner'];
const LEADER_AND_LEARNER = ['leader', 'learner'];

/** Whole sites may be lost: each command is on disk at two sites, and an election needs all nodes of two sites. */
const SITES = [
  ['oslo-1', 'oslo-2'],
  ['rome-1', 'rome-2'],
  ['york-1', 'york-2'],
] as const;

const twoSites = SITES.flatMap((one, i) => SITES.slice(i + 1).map((other) => [one, other] as const));

export const DEPLOYMENTS: Readonly<Record<string, Deployment>> = {
  colocated: {
    about: 'every node has every role',
    roles: { a: ALL, b: ALL, c: ALL },
    quorums: majority,
    loses: [LEADER],
  },
  apart: {
    about: 'every role has nodes of its own',
    roles: { p1: ['proposer'], l1: LEADER_ONLY, l2: LEADER_ONLY, a1: ACCEPTOR, a2: ACCEPTOR, a3: ACCEPTOR, s1: LEARNER, s2: LEARNER },
    quorums: majority,
    loses: [LEADER, 'a3', 's2'],
  },
  'read-replicas': {
    about: 'three voters, and two non-voting replicas that answer queries',
    roles: { a: ALL, b: ALL, c: ALL, r1: READ_REPLICA, r2: READ_REPLICA },
    quorums: majority,
    loses: [LEADER, 'r2'],
  },
  counts: {
    about: 'five acceptors: a write needs two, and an election four',
    roles: { l1: LEADER_AND_LEARNER, l2: LEADER_AND_LEARNER, a1: ACCEPTOR, a2: ACCEPTOR, a3: ACCEPTOR, a4: ACCEPTOR, a5: ACCEPTOR },
    quorums: counts({ phase1: 4, phase2: 2 }),
    loses: ['a3', 'a4', 'a5'],
  },
  grid: {
    about: 'a near and a far row of acceptors: a write needs a row, and an election one node of each',
    roles: { l1: LEADER_AND_LEARNER, l2: LEADER_AND_LEARNER, near1: ACCEPTOR, near2: ACCEPTOR, far1: ACCEPTOR, far2: ACCEPTOR },
    quorums: grid([
      ['near1', 'near2'],
      ['far1', 'far2'],
    ]),
    loses: ['far1', 'far2'],
  },
  weighted: {
    about: 'one machine with two votes, and three with one: a quorum is three votes',
    roles: { good: ALL, a: ALL, b: ALL, c: ALL },
    quorums: weighted({ weights: { good: 2, a: 1, b: 1, c: 1 } }),
    loses: ['good'],
  },
  sites: {
    about: 'three sites of two nodes: a write needs a node at two sites, and an election two whole sites',
    roles: Object.fromEntries(SITES.flat().map((node) => [node, ALL])),
    quorums: sets({
      phase1: twoSites.map(([one, other]) => [...one, ...other]),
      phase2: twoSites.flatMap(([one, other]) => one.flatMap((node) => other.map((second) => [node, second]))),
    }),
    loses: ['oslo-1', 'oslo-2'],
  },
};
