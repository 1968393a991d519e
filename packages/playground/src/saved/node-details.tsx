import type { CellView } from '../history/cell-view.js';
import type { NodeView } from '../history/node-view-builder.js';
import { Term } from '../viewer/term.js';

/** Max number of slots or keys listed for a node. The newest are shown. */
const MAX_LISTED_CELLS = 8;

const describeCell = ({ vote, chosen, isExecuted, takenBack, isForgotten }: CellView): string => {
  if (isForgotten) return 'vote lost';
  if (isExecuted) return chosen === undefined ? 'executed speculatively' : 'executed';
  if (vote === undefined && takenBack !== undefined) return `rolled back ${takenBack}`;
  return chosen !== undefined ? 'known to be chosen' : vote?.durable ? 'voted' : 'voted, not on disk yet';
};

/**
 * Lists a node's promise and its state per slot or key at one time, newest first. The node's card in the diagram has space for only a few
 * of them.
 */
export const KnownCells = ({ of }: { readonly of: NodeView | undefined }) => (
  <dl>
    {of?.asOf !== undefined && <Term label="last recorded">{of.asOf}</Term>}
    {of?.promised !== undefined && (
      <Term label="promised">
        {of.promised.ballot}
        {!of.promised.durable && ', not on disk yet'}
      </Term>
    )}
    {of?.cells
      .slice(-MAX_LISTED_CELLS)
      .reverse()
      .map((cell) => (
        <Term key={cell.at} label={cell.at}>
          {cell.chosen ?? cell.vote?.text}{' '}
          <small>{[describeCell(cell), cell.vote && `ballot ${cell.vote.ballot}`, cell.note].filter(Boolean).join('; ')}</small>
        </Term>
      ))}
  </dl>
);
