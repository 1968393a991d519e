import type { Moment } from '../history/recording.js';
import { signOf } from './cell-row.js';

/** The meaning of each symbol that marks the state of a slot or key on a node's card, in the order in which the states occur. */
const MEANINGS: readonly (readonly [sign: string, meaning: string])[] = [
  ['□', 'voted'],
  ['■', 'vote on disk'],
  ['●', 'known to be chosen'],
  ['◆', 'executed'],
  ['≈', 'executed speculatively'],
  ['↶', 'rolled back'],
  ['✗', 'vote lost'],
];

/** The legend of the cell symbols that are currently visible. */
export const Signs = ({ nodes }: Pick<Moment, 'nodes'>) => {
  const seen = new Set(nodes.flatMap((view) => view.cells).map(signOf));
  // The trace of a real node does not record when a vote became durable.
  const isTraced = nodes.some(({ asOf }) => asOf !== undefined);
  return (
    <>
      {MEANINGS.filter(([sign]) => seen.has(sign)).map(([sign, meaning]) => (
        <span key={sign}>
          {sign} {isTraced && sign === '■' ? 'voted' : meaning}
        </span>
      ))}
    </>
  );
};
