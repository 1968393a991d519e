import type { Vote } from '../history/cell-view.js';
import { isHigher } from '../history/formatted-ballots.js';
import type { NodeView } from '../history/node-view-builder.js';
import { ballotLabel } from './cell-row.js';
import { painted, type ValueColors } from './value-colors.js';

export interface SlotTally {
  readonly slot: number;
  readonly round: Pick<Vote, 'ballot' | 'step'>;
  readonly counts: readonly (readonly [text: string, votes: number])[];
}

const isFast = (vote: Vote | undefined): boolean => (vote?.step ?? 0) < 0;

/** A ballot's classic round follows its fast round. */
const isLater = (one: Vote, other: Vote): boolean => {
  const [ballot, otherBallot] = [one, other].map((vote) => vote.ballot.replace(/-\d+$/, '')) as [string, string];
  return ballot === otherBallot ? (one.step ?? 0) > (other.step ?? 0) : isHigher(ballot, otherBallot);
};

const tallyOf = (nodes: readonly NodeView[], slot: number): SlotTally => {
  const votes = nodes.flatMap(({ cells }) => cells.find(({ at }) => Number(at) === slot)?.vote ?? []);
  const round = votes.reduce((latest, vote) => (isLater(vote, latest) ? vote : latest));
  const counts = new Map<string, number>();
  for (const { ballot, text } of votes) if (ballot === round.ballot) counts.set(text, (counts.get(text) ?? 0) + 1);
  return { slot, round, counts: [...counts].sort(([, one], [, other]) => other - one) };
};

/** Returns the tally of the last slot that had a fast round, preceded by that of the slot before it if that one needed a classic round. */
export const talliesIn = (nodes: readonly NodeView[]): readonly SlotTally[] => {
  const slots = nodes.flatMap(({ cells }) =>
    cells.filter(({ vote, former }) => isFast(vote) || isFast(former)).map(({ at }) => Number(at)),
  );
  const last = Math.max(...slots);
  return [last - 1, last]
    .filter((slot) => slots.includes(slot))
    .map((slot) => tallyOf(nodes, slot))
    .filter(({ slot, round }) => slot === last || (round.step ?? 0) >= 0);
};

interface Props {
  readonly tallies: readonly SlotTally[];
  /** Returns the size of a quorum in the round with this step. */
  readonly needed: (step: number) => number;
  readonly values: ValueColors;
}

/** Shows the vote count per value in the newest slots of Fast Paxos. */
export const Tally = ({ tallies, needed, values }: Props) => (
  <span role="status">
    {tallies.map(({ slot, round, counts }) => (
      <span key={slot} class="tally">
        <span>
          slot {slot}, votes held at {ballotLabel(round)}:
        </span>
        {counts.map(([text, votes]) => (
          <span key={text} style={painted(values.colorOf(text))}>
            {text} <i aria-hidden="true">{'▮'.repeat(votes)}</i> {votes}
          </span>
        ))}
        <span>(quorum {needed(round.step ?? 0)})</span>
      </span>
    ))}
  </span>
);
