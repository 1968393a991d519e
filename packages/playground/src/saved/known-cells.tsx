import type { CellView } from '../history/cell-view.js';
import type { NodeView } from '../history/picture.js';

/** Max number of cells listed, counted from the newest. */
const MOST = 8;

const tell = ({ vote, chosen, isExecuted, takenBack, isForgotten }: CellView): string => {
  if (isForgotten) return 'voted for it, and has forgotten that';
  if (isExecuted) return chosen === undefined ? 'executed, and not chosen yet' : 'executed';
  if (vote === undefined && takenBack !== undefined) return `took ${takenBack} back`;
  return chosen !== undefined ? 'knows that it is chosen' : vote?.durable ? 'voted for it, on disk' : 'voted for it, not on disk yet';
};

/** Lists a node's promise and cells at one time, newest first. Its card has space for only a few. */
export const KnownCells = ({ of }: { readonly of: NodeView | undefined }) => (
  <dl>
    {of?.promised !== undefined && (
      <div>
        <dt>promised</dt>
        <dd>
          {of.promised.ballot}
          {!of.promised.durable && ', not on disk yet'}
        </dd>
      </div>
    )}
    {of?.cells
      .slice(-MOST)
      .reverse()
      .map((cell) => (
        <div key={cell.at}>
          <dt>{cell.at}</dt>
          <dd>
            {cell.chosen ?? cell.vote?.text}{' '}
            <small>{[tell(cell), cell.vote && `ballot ${cell.vote.ballot}`, cell.note].filter(Boolean).join('; ')}</small>
          </dd>
        </div>
      ))}
  </dl>
);
