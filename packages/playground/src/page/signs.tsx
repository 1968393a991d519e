import type { Moment } from '../history/recording.js';
import { signOf } from './cell-row.js';

/** The meaning of each cell symbol, in the order in which they occur. */
const MEANINGS: readonly (readonly [sign: string, meaning: string])[] = [
  ['□', 'voted'],
  ['■', 'the vote is on disk'],
  ['●', 'knows that it is chosen'],
  ['◆', 'executed'],
  ['≈', 'executed, and not chosen yet'],
  ['↶', 'taken back'],
  ['✗', 'has forgotten its vote'],
];

/** The legend of the cell symbols that are currently visible. */
export const Signs = ({ nodes }: Pick<Moment, 'nodes'>) => {
  const seen = new Set(nodes.flatMap((view) => view.cells).map(signOf));
  return (
    <>
      {MEANINGS.filter(([sign]) => seen.has(sign)).map(([sign, meaning]) => (
        <span key={sign}>
          {sign} {meaning}
        </span>
      ))}
    </>
  );
};
