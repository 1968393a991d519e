import { type ByteReader, type ByteWriter, MalformedError, sizeOfAscii } from '../encoding/byte-reader-writer.js';
import type { Field } from '../encoding/field-codecs.js';

/**
 * A ballot number: a round and the node that owns it, compared in that order. A node uses each round only once, so a ballot identifies one
 * proposal. (Lamport, The Part-Time Parliament §2.1; van Renesse & Altinbuken, Paxos Made Moderately Complex §2.2)
 */
export interface Ballot {
  /**
   * The round number. Its high bits hold the era (the period between two changes of the acceptors), so rounds keep increasing across eras:
   * all rounds of an era are above `beginOf(era)`.
   */
  readonly round: number;
  readonly node: string;
}

/**
 * A ballot and a voting round (step) within it, which together order votes. Step 0, the default, is the ordinary phase 2 of the ballot's
 * owner. Fast Paxos acceptors vote before the owner proposes anything, at earlier steps such as -2 and -1. One promise for the ballot
 * permits all of its steps, because they are consecutive. (Lamport, Fast Paxos §2.2 and §3.2, calls steps rounds, and requires consecutive
 * ones to share a coordinator)
 */
export interface Step extends Ballot {
  readonly step?: number;
}

/** Max number of ballot rounds in an era, the period between two changes of the acceptors or their quorums. */
const ROUNDS_PER_ERA = 2 ** 36;

/**
 * Returns a ballot's era: the number of the acceptor configuration whose votes count at that ballot. Always 0 if the acceptors never
 * change. (`RULES.md` §4.5)
 */
export const eraOf = ({ round }: Pick<Ballot, 'round'>): number => Math.floor(round / ROUNDS_PER_ERA);

/** Returns the round at which an era (the period of one acceptor configuration) begins. All of the era's ballots have higher rounds. */
export const beginOf = (era: number): number => era * ROUNDS_PER_ERA;

/** The null ballot, which is lower than every real ballot. */
export const NO_BALLOT: Ballot = Object.freeze({ round: 0, node: '' });

/**
 * Returns a negative number, zero or a positive number if `a` is below, equal to or above `b`. Node ids compare by code unit, never by
 * locale.
 */
export const compareBallots = (a: Ballot, b: Ballot): number => a.round - b.round || (a.node < b.node ? -1 : a.node > b.node ? 1 : 0);

/** Returns true if both ballots have the same round and node. */
export const sameBallot = (a: Ballot, b: Ballot): boolean => a.round === b.round && a.node === b.node;

/** Returns the higher of two ballots, or the first if they are equal. */
export const higherBallot = (a: Ballot, b: Ballot): Ballot => (compareBallots(a, b) >= 0 ? a : b);

export const ballotOf = (at: Step): Ballot => (at.step === undefined ? at : { round: at.round, node: at.node });

/** Like `compareBallots`, but also compares the steps within a ballot. */
export const compareSteps = (a: Step, b: Step): number => compareBallots(a, b) || (a.step ?? 0) - (b.step ?? 0);

export const sameStep = (a: Step, b: Step): boolean => sameBallot(a, b) && (a.step ?? 0) === (b.step ?? 0);

/** Formats a ballot for display: `3.a`; `3.a-1` with a step; `2:3.a` in era 2; `⊥` for no ballot. */
export const formatBallot = (at: Step): string => {
  const { round, node, step = 0 } = at;
  if (round === 0) return '⊥';
  const era = eraOf(at);
  return `${era === 0 ? '' : `${era}:`}${round - beginOf(era)}.${node}${step === 0 ? '' : step}`;
};

/** The last result of `ballotName`, which every vote needs. */
let lastNamed = { round: 0, node: '', name: '0.' };

/** Returns the string form of a ballot, as stored in the entries first proposed at it (`Entry.firstBallot`). */
export const ballotName = ({ round, node }: Ballot): string => {
  if (lastNamed.round !== round || lastNamed.node !== node) lastNamed = { round, node, name: `${round}.${node}` };
  return lastNamed.name;
};

export const ballotNamed = (name: string): Ballot => ({ round: Number.parseInt(name, 10), node: name.slice(name.indexOf('.') + 1) });

/** Max number of rounds that a correct node skips at once. Without this bound, one bad message could exhaust all rounds. */
const MAX_SKIPPED_ROUNDS = 2 ** 32;

/**
 * Guards against a corrupt ballot that would exhaust the round numbers. Returns true if the ballot's acceptor configuration (era) is no
 * later than `newestEra`, and its round is at most 2^32 above `highestSeen` or the start of that era, whichever is higher.
 */
export const isPlausible = (ballot: Ballot, highestSeen: Ballot, newestEra = eraOf(highestSeen)): boolean =>
  eraOf(ballot) <= newestEra && ballot.round - Math.max(highestSeen.round, beginOf(eraOf(ballot))) <= MAX_SKIPPED_ROUNDS;

// Binary encoding of ballots and steps. The `read…` functions throw `MalformedError`.

export const sizeOfBallot = ({ node }: Ballot): number => 8 + sizeOfAscii(node);

export const writeBallot = (ballot: Ballot, writer: ByteWriter): void => {
  writer.f64(ballot.round);
  writer.ascii(ballot.node);
};

export const readBallot = (reader: ByteReader): Ballot => {
  const round = reader.index();
  const node = reader.ascii();
  if ((round === 0) !== (node === '')) throw new MalformedError('a ballot has both a round and a node, or neither');
  return round === 0 ? NO_BALLOT : { round, node };
};

/** Codec for a ballot in a message or record: the round in 8 bytes, then the node. */
export const ballotField: Field<Ballot> = { size: sizeOfBallot, write: writeBallot, read: readBallot };

export const sizeOfStep = (step: Step): number => sizeOfBallot(step) + 1;

export const writeStep = (at: Step, writer: ByteWriter): void => {
  writeBallot(at, writer);
  writer.u8(-(at.step ?? 0));
};

export const readStep = (reader: ByteReader): Step => {
  const ballot = readBallot(reader);
  const before = reader.u8();
  if (before > 0 && ballot === NO_BALLOT) throw new MalformedError('a step needs a ballot');
  return before === 0 ? ballot : { ...ballot, step: -before };
};

/** Codec for a voting round within a ballot (`Step`): the ballot, then the step number, which is 0 or negative, negated to fit one byte. */
export const stepField: Field<Step> = { size: sizeOfStep, write: writeStep, read: readStep };
