import type { NodeView } from '../history/node-view-builder.js';
import { HOUSEKEEPING_ENTRIES } from '../history/text-patterns.js';
import { Card } from './card.js';
import { cardTextsOf } from './card-texts.js';
import { CellRow, ROW } from './cell-row.js';
import type { IsChosen } from './chosen-value-tracker.js';
import { ClientFigure } from './client-figure.js';
import type { Client } from './client-requests.js';
import type { Point } from './geometry.js';
import { withSnapshotRow } from './log-slots.js';
import type { ValueColors } from './value-colors.js';

/** Number of rows (slots or keys) that fit on a node's card; the newest are shown. One fewer fits if a client is shown below them. */
const ROWS = 4;

interface Props {
  readonly view: NodeView;
  readonly roles: readonly string[];
  readonly place: Point;
  /** Returns true for the slots or keys in which the node holds the chosen value. Their rows are drawn with a frame. */
  readonly isChosen: IsChosen;
  readonly values: ValueColors | undefined;
  /** The latest request that a client sent to this node, or the latest reply. It is drawn as a speech bubble on the card. */
  readonly client: Client | undefined;
  /** The slots or keys for which two different values are chosen, in violation of agreement. */
  readonly clashes: ReadonlySet<string>;
  readonly isSelected: boolean;
  /** True to also show the slots that hold Synod's internal log entries, such as client session records, and not only the users' values. */
  readonly showsAll: boolean;
  /** True to highlight this node's card, as when an invariant violation mentions the node. */
  readonly isHighlighted: boolean;
  /** The slots or keys whose rows on the card are highlighted, such as those that an invariant violation mentions. */
  readonly highlightedCells?: ReadonlySet<string> | undefined;
  readonly choose: () => void;
}

/** A node's card in the diagram: its state, its promise, its newest slots or keys, and its client. */
export const NodeCard = (props: Props) => {
  const { view, roles, place, isChosen, values, client, clashes, isSelected, showsAll, isHighlighted, highlightedCells, choose } = props;
  const { node, state, leading, promised, standing, facts } = view;
  // The votes that a violation is about may be in slots that the snapshot covers.
  const cells = highlightedCells?.size ? view.cells : withSnapshotRow(view);
  const { heading, detail, label } = cardTextsOf(view, roles);
  const shown = showsAll ? cells : cells.filter((cell) => !HOUSEKEEPING_ENTRIES.includes(cell.chosen ?? cell.vote?.text ?? ''));
  return (
    <Card
      name={node}
      state={heading}
      label={label}
      classes={[state, leading, standing, isSelected && 'selected', isHighlighted && 'about']}
      place={place}
      choose={choose}
    >
      {facts === undefined ? (
        <text class={promised?.durable === false ? 'promise pending' : 'promise'} x={14} y={46}>
          {detail}
        </text>
      ) : (
        facts.map(({ text, isWrong }, i) => (
          <text key={i} class={isWrong ? 'fact fault' : 'fact'} x={14} y={48 + i * 19}>
            {text}
          </text>
        ))
      )}
      {shown.slice(client === undefined ? -ROWS : 1 - ROWS).map((cell, i) => (
        <CellRow
          key={cell.at}
          cell={cell}
          y={68 + i * ROW}
          isFramed={isChosen(cell)}
          isClash={isChosen(cell) && clashes.has(cell.at)}
          isAbout={highlightedCells?.has(cell.at) === true}
          colourOf={(text) => values && (values.colorOf(text) ?? 'var(--faint)')}
        />
      ))}
      {client !== undefined && <ClientFigure client={client} values={values} />}
    </Card>
  );
};
