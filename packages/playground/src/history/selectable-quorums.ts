import type { SynodError } from '@synod/core';
import { counts, grid, majority, type QuorumSystem, type Quorums } from '@synod/core';
import { fastCounts, fastMajority, twoThirds } from '@synod/fast-paxos';

interface QuorumChoice {
  readonly protocol: string;
  readonly quorums?: QuorumRule | undefined;
}

/** A serializable description of a quorum system: its `QuorumKind`, such as `majority`, and numeric parameters, such as quorum sizes. */
export interface QuorumRule {
  readonly kind: string;
  readonly [number: string]: number | string;
}

export interface QuorumKind {
  /** The identifier of this kind of quorum system, such as `majority`. It must not change, because shared URLs contain it. */
  readonly kind: string;
  readonly title: string;
  /** The numeric parameters of this kind of quorum system, such as quorum sizes: each one's field name in `QuorumRule`, and its label. */
  readonly numbers: readonly { readonly name: string; readonly title: string }[];
  /**
   * Returns the default parameters of this kind of quorum system for a number of acceptors, or undefined if the kind does not fit that
   * number.
   */
  readonly first: (acceptors: number) => QuorumRule | undefined;
  /** Creates the quorums. They throw a human-readable error if they are unsafe or impossible for the given acceptors. */
  readonly make: (rule: Readonly<Record<string, number>>) => Quorums;
}

/** Returns minimal quorum sizes that intersect: their sum is the number of acceptors plus one. */
const minimalSizes = (acceptors: number) => {
  const phase1 = Math.floor(acceptors / 2) + 1;
  return { phase1, phase2: acceptors - phase1 + 1 };
};

const PHASES = [
  { name: 'phase1', title: 'promises' },
  { name: 'phase2', title: 'votes' },
];

const CLASSIC: readonly QuorumKind[] = [
  { kind: 'majority', title: 'a majority', numbers: [], first: () => ({ kind: 'majority' }), make: () => majority },
  {
    kind: 'counts',
    title: 'by number',
    numbers: PHASES,
    first: (acceptors) => ({ kind: 'counts', ...minimalSizes(acceptors) }),
    make: ({ phase1 = 0, phase2 = 0 }) => counts({ phase1, phase2 }),
  },
  {
    kind: 'grid',
    title: 'a grid',
    numbers: [{ name: 'rows', title: 'rows' }],
    first: (acceptors) => (acceptors % 2 === 0 ? { kind: 'grid', rows: 2 } : undefined),
    make:
      ({ rows = 0 }) =>
      (acceptors) => {
        const length = acceptors.length / rows;
        if (!Number.isInteger(length)) throw new Error(`${acceptors.length} nodes do not fill ${rows} rows`);
        return grid(Array.from({ length: rows }, (_, i) => acceptors.slice(i * length, (i + 1) * length)))(acceptors);
      },
  },
];

/** The quorum kinds of Fast Paxos. Any two fast quorums and any phase-1 quorum must have a node in common. */
const FAST: readonly QuorumKind[] = [
  { kind: 'majority', title: 'a majority, fast: ¾', numbers: [], first: () => ({ kind: 'majority' }), make: () => fastMajority },
  { kind: 'two-thirds', title: 'two thirds', numbers: [], first: () => ({ kind: 'two-thirds' }), make: () => twoThirds },
  {
    kind: 'counts',
    title: 'by number',
    numbers: [...PHASES, { name: 'fast', title: 'fast votes' }],
    first: (acceptors) => {
      const { phase1, phase2 } = minimalSizes(acceptors);
      return { kind: 'counts', phase1, phase2, fast: Math.floor((2 * acceptors - phase1) / 2) + 1 };
    },
    make: ({ phase1 = 0, phase2 = 0, fast = 0 }) => fastCounts({ phase1, phase2, fast }),
  },
];

export const quorumKindsOf = (protocol: string): readonly QuorumKind[] => (protocol === 'fast-paxos' ? FAST : CLASSIC);

/**
 * Returns the quorums that a scenario specifies, or undefined for the protocol's default. Throws a human-readable error if the protocol
 * does not support them.
 */
export const ruleOf = ({ protocol, quorums }: QuorumChoice): Quorums | undefined => {
  if (quorums === undefined) return undefined;
  const { kind, ...numbers } = quorums;
  const kinds = quorumKindsOf(protocol);
  const found = kinds.find((each) => each.kind === kind);
  if (found === undefined)
    throw new Error(`${protocol} has no quorums ${JSON.stringify(kind)} here; there are ${kinds.map((each) => each.kind).join(', ')}`);
  return found.make(numbers as Readonly<Record<string, number>>);
};

/** Returns a scenario's quorum system for these acceptors. Throws a human-readable error if the choice is unsafe or impossible. */
export const quorumsOf = (scene: QuorumChoice, acceptors: readonly string[]): QuorumSystem => {
  const [defaultKind] = quorumKindsOf(scene.protocol) as readonly [QuorumKind];
  return (ruleOf(scene) ?? defaultKind.make({}))(acceptors);
};

const counted = ({ length }: readonly string[], noun: string): string => `${length} ${noun}${length === 1 ? '' : 's'}`;

/** Describes an error about invalid quorums in the terms that the playground's controls use. */
export const describeRefusal = ({ message, diagnosis }: Pick<SynodError, 'message' | 'diagnosis'>, acceptors: number): string => {
  if (diagnosis?.code === 'QUORUMS_DISJOINT') {
    const { phase1, phase2 } = diagnosis;
    return `the promises of ${phase1.join(', ')} and the votes of ${phase2.join(', ')} have no node in common; ${counted(phase1, 'promise')} and ${counted(phase2, 'vote')} must together be more than the ${acceptors} acceptors`;
  }
  if (diagnosis?.code === 'FAST_QUORUMS_DISJOINT') {
    const { phase1, fast } = diagnosis;
    return `the promises of ${phase1.join(', ')} and the fast votes of ${fast.map((nodes) => nodes.join(', ')).join(' and ')} have no acceptor in common; ${counted(phase1, 'promise')} and twice the fast votes, ${2 * fast[0].length}, must together be more than ${2 * acceptors}, twice the acceptors`;
  }
  return message.replace(/^\w+: /, '');
};

/** Describes the minimal quorums, such as "any 2 of 3". */
const describeSets = (members: readonly string[], isQuorum: (nodes: ReadonlySet<string>) => boolean): string => {
  const sets = Array.from({ length: 1 << members.length }, (_, set) => members.filter((_, i) => (set & (1 << i)) !== 0));
  const minimal = sets.filter(
    (set) => isQuorum(new Set(set)) && !set.some((node) => isQuorum(new Set(set.filter((other) => other !== node)))),
  );
  const size = minimal[0]?.length ?? 0;
  const isCount = minimal.length === sets.filter(({ length }) => length === size).length;
  if (isCount) return size === members.length ? `all ${size}` : `any ${size} of ${members.length}`;
  return minimal.map((set) => set.join('+')).join(' or ');
};

export const describeQuorums = (system: QuorumSystem): string => {
  const { members } = system;
  const promises = describeSets(members, (nodes) => system.isPhase1(nodes));
  const votes = describeSets(members, (nodes) => system.isPhase2(nodes));
  const fast = describeSets(members, (nodes) => system.isPhase2(nodes, -1));
  const classic =
    promises === votes ? `${promises} are a quorum` : `a ballot needs the promises of ${promises}, a decision the votes of ${votes}`;
  return fast === votes ? classic : `${classic}; without the leader, ${fast} must vote`;
};
