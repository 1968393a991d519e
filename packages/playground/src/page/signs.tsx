import type { Moment } from '../history/recording.js';
import { signOf } from './cell-row.js';

/** What the signs beside values mean, in the order in which they come. */
const MEANINGS: readonly (readonly [sign: string, meaning: string])[] = [
  ['□', 'voted'],
  ['■', 'the vote is on disk'],
  ['●', 'knows that it is chosen'],
  ['◆', 'executed'],
  ['≈', 'executed, and not chosen yet'],
  ['↶', 'taken back'],
  ['✗', 'has forgotten its vote'],
];

/** Explains the signs that are to be seen now, and no others. */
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
