import type { NodeView } from '../history/node-view-builder.js';
import { HOUSEKEEPING_ENTRIES } from '../history/text-patterns.js';
import { Card } from './card.js';
import { ballotLabel, CellRow, ROW } from './cell-row.js';
import type { IsChosen } from './chosen-value-tracker.js';
import { ClientFigure } from './client-figure.js';
import type { Client } from './client-requests.js';
import type { Point } from './geometry.js';
import { Facts } from './node-status.js';
import type { ValueColors } from './value-colors.js';

/** Number of rows (slots or keys) that fit on a node's card; the newest are shown. One fewer fits if a client is shown below them. */
const ROWS = 4;

interface Props {
  readonly view: NodeView;
  /** The node's roles, as named in the topology. */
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
  readonly isHighlighted?: boolean | undefined;
  /** The slots or keys whose rows on the card are highlighted, such as those that an invariant violation mentions. */
  readonly highlightedCells?: ReadonlySet<string> | undefined;
  readonly choose: () => void;
}

const MEMBERSHIP_LABELS = { joins: 'joining', leaves: 'leaving', gone: 'removed', asks: 'client only' } as const;

const stateOf = ({ state, leading, ballot, isWiped, standing, idle = 'follows', leads = 'leads', down = 'down' }: NodeView): string => {
  if (state === 'down') return isWiped ? 'down, disk lost' : down;
  if (state === 'paused') return 'suspended';
  if (leading === 'leads') return `${leads}, ${ballot}`;
  if (leading === 'stands') return `prepares ${ballot}`;
  if (standing !== 'member') return MEMBERSHIP_LABELS[standing];
  return isWiped ? 'cannot vote' : idle;
};

/** Describes the node's promise. Empty if the protocol has no node-wide promises, in which case the `idle` label describes the node. */
const promiseOf = ({ promised, idle }: NodeView): string =>
  promised !== undefined ? `promised ${ballotLabel(promised)}` : idle ? '' : 'no promise yet';

/** The role name with which a topology gives a node all roles. */
const ALL_ROLES = '*';

/** Describes the node's promise and, unless it has all roles, its roles. */
const describeRoles = (view: NodeView, roles: readonly string[]): string => {
  if (roles.length === 0 || roles.includes(ALL_ROLES)) return promiseOf(view);
  return [...roles, ...(view.promised === undefined ? [] : [promiseOf(view)])].join(', ');
};

/** A node's card in the diagram: its state, its promise, its newest slots or keys, and its client. */
export const NodeCard = (props: Props) => {
  const {
    view,
    roles,
    place,
    isChosen,
    values,
    client,
    clashes,
    isSelected,
    showsAll,
    isHighlighted = false,
    highlightedCells,
    choose,
  } = props;
  const { node, state, leading, promised, cells, standing, facts } = view;
  const shown = showsAll ? cells : cells.filter((cell) => !HOUSEKEEPING_ENTRIES.includes(cell.chosen ?? cell.vote?.text ?? ''));
  return (
    <Card
      name={node}
      state={stateOf(view)}
      classes={[state, leading, standing, isSelected && 'selected', isHighlighted && 'about']}
      place={place}
      choose={choose}
    >
      {facts === undefined ? (
        <text class={promised?.durable === false ? 'promise pending' : 'promise'} x={14} y={46}>
          {describeRoles(view, roles)}
        </text>
      ) : (
        <Facts facts={facts} />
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
