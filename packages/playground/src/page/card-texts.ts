import type { NodeView } from '../history/node-view-builder.js';
import { ballotLabel } from './cell-row.js';

const MEMBERSHIP_LABELS = { joins: 'joining', leaves: 'leaving', gone: 'removed', asks: 'client only' } as const;

const stateOf = ({ state, leading, ballot, isWiped, standing, idle = 'follower', leads = 'leads', down = 'down' }: NodeView): string => {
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

/** Returns the texts of a node's card. A state from a real node's trace is headed by its time, since it may have changed since. */
export const cardTextsOf = (view: NodeView, roles: readonly string[]): Record<'heading' | 'detail' | 'label', string> => {
  const [state, promise] = [stateOf(view), describeRoles(view, roles)];
  if (view.asOf === undefined) return { heading: state, detail: promise, label: state };
  const detail = view.leading === 'follows' ? promise : state;
  return { heading: view.asOf, detail, label: `${view.asOf} ${detail}` };
};
