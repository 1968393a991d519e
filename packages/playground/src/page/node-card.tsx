import type { NodeView } from '../history/picture.js';
import { HOUSEKEEPING_ENTRIES } from '../history/text-patterns.js';
import { Card } from './card.js';
import { ballotLabel, CellRow, ROW } from './cell-row.js';
import type { IsChosen } from './chosen.js';
import { ClientFigure } from './client-figure.js';
import type { Client } from './clients.js';
import { Facts } from './facts.js';
import type { Point } from './places.js';
import type { Values } from './values.js';

/** Number of cells that fit on a card, counted from the newest. One fewer fits if a client is shown below them. */
const ROWS = 4;

interface Props {
  readonly view: NodeView;
  /** The node's roles, as named in the topology. */
  readonly roles: readonly string[];
  readonly place: Point;
  /** Selects the cells that are framed as chosen. */
  readonly isChosen: IsChosen;
  readonly values: Values | undefined;
  /** The latest request or reply of the node's client. */
  readonly client: Client | undefined;
  /** The cells in which two values are chosen. */
  readonly clashes: ReadonlySet<string>;
  readonly isSelected: boolean;
  /** True to include housekeeping slots, such as sessions and barriers. */
  readonly showsAll: boolean;
  /** True if the node is highlighted. `cellsAbout` names its highlighted cells. */
  readonly isAbout?: boolean | undefined;
  readonly cellsAbout?: ReadonlySet<string> | undefined;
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

/** A node's card in the diagram: its state, its promise, its newest cells and its client. */
export const NodeCard = (props: Props) => {
  const { view, roles, place, isChosen, values, client, clashes, isSelected, showsAll, isAbout = false, cellsAbout, choose } = props;
  const { node, state, leading, promised, cells, standing, facts } = view;
  const shown = showsAll ? cells : cells.filter((cell) => !HOUSEKEEPING_ENTRIES.includes(cell.chosen ?? cell.vote?.text ?? ''));
  return (
    <Card
      name={node}
      state={stateOf(view)}
      looks={[state, leading, standing, isSelected && 'selected', isAbout && 'about']}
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
          isAbout={cellsAbout?.has(cell.at) === true}
          colourOf={(text) => values?.colourOf(text)}
        />
      ))}
      {client !== undefined && <ClientFigure client={client} values={values} />}
    </Card>
  );
};
