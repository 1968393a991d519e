import { ascii, flag, index, list, message, oneOf, orNone, since, structure, text } from '../../encoding/fields.js';
import type { MessageCodec } from '../../encoding/message-codec.js';
import { type QuorumRule, ruleField } from '../../replication/log/membership.js';

/** Name of the role that lists a node's groups and runs membership changes for other nodes. It is in the same group as the directory. */
export const CATALOG = 'catalog';

export interface GroupPlacement {
  readonly name: string;
  readonly members: readonly string[];
}

/** A group in a node's program, as that node sees it. */
export interface CatalogEntry extends GroupPlacement {
  /** The group's kind: a `log` decides its own membership, a `follower` can inherit a log's, and a `fixed` group never changes members. */
  readonly type: 'log' | 'follower' | 'fixed';
  /** True if the node accepts calls for this group. */
  readonly acceptsCalls: boolean;
  /** For a follower: the log that the program assigns to it, if any. */
  readonly log: string | undefined;
  /** The newest configuration of the log, or of the log that lists this follower. Undefined before the first change. */
  readonly configuration: LogConfiguration | undefined;
}

export interface LogConfiguration {
  readonly version: number;
  readonly followers: readonly string[];
}

/** The groups that a node runs, and the others that it knows of. */
export interface Catalog {
  readonly groups: readonly CatalogEntry[];
  /** Groups that do not include this node, as last advertised by other members. */
  readonly elsewhere: readonly GroupPlacement[];
}

/** `MemberChanges` in serializable form. */
export interface PlainChanges {
  readonly add: readonly string[];
  readonly remove: readonly string[];
  readonly replace: readonly string[];
  readonly roles: readonly { readonly node: string; readonly roles: readonly string[] }[];
  readonly quorums: QuorumRule | undefined;
  readonly force: boolean;
}

/** Fields that match a response to its request: the response echoes both. */
export interface CorrelationFields {
  /** The requester's incarnation: a random number that changes with each restart. */
  readonly life: number;
  readonly id: number;
}

export interface ListGroups extends CorrelationFields {
  readonly kind: 'listGroups';
}

export interface GroupList extends CorrelationFields, Catalog {
  readonly kind: 'groupList';
}

/** Asks a node to change the members of one of its groups. The requester repeats the message until the change ends. */
export interface ChangeGroup extends CorrelationFields, PlainChanges {
  readonly kind: 'changeGroup';
  readonly group: string;
  readonly timeoutMs: number;
}

export interface ChangeState {
  /** Status of the delegated change. `failed` means that this node cannot run it, but another node may. */
  readonly status: 'waiting' | 'done' | 'refused' | 'failed';
  /** The code of the `RefusedError`, if refused. */
  readonly code: string;
  readonly reason: string;
}

export interface GroupChange extends CorrelationFields, ChangeState {
  readonly kind: 'groupChange';
}

export type CatalogRequest = ListGroups | ChangeGroup;
export type CatalogResponse = GroupList | GroupChange;

const names = list(ascii, 1);
const correlated = { life: index, id: index };
const placement = { name: ascii, members: names };

const placementsField = list(structure<GroupPlacement>(placement), 5);

const entry = structure<CatalogEntry>({
  ...placement,
  type: oneOf('log', 'follower', 'fixed'),
  acceptsCalls: flag,
  log: orNone(ascii),
  configuration: orNone(structure<LogConfiguration>({ version: index, followers: names })),
});

/** Codecs of the catalog messages. Nodes of earlier releases drop these messages. */
export const catalogWire: Readonly<Record<(CatalogRequest | CatalogResponse)['kind'], MessageCodec>> = {
  listGroups: since(4, message<ListGroups>('listGroups', correlated)),
  groupList: since(4, message<GroupList>('groupList', { ...correlated, groups: list(entry, 9), elsewhere: placementsField })),
  changeGroup: since(
    4,
    message<ChangeGroup>('changeGroup', {
      ...correlated,
      group: ascii,
      timeoutMs: index,
      add: names,
      remove: names,
      replace: names,
      roles: list(structure<PlainChanges['roles'][number]>({ node: ascii, roles: names }), 5),
      quorums: orNone(ruleField),
      force: flag,
    }),
  ),
  groupChange: since(
    4,
    message<GroupChange>('groupChange', {
      ...correlated,
      status: oneOf('waiting', 'done', 'refused', 'failed'),
      code: ascii,
      reason: text,
    }),
  ),
};
