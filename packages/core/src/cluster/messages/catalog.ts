import { ascii, flag, index, list, message, oneOf, orNone, since, structure, text, trailing } from '../../encoding/field-codecs.js';
import type { MessageCodec } from '../../encoding/message-codec.js';
import { type QuorumRule, ruleField } from '../../replication/log/membership.js';

/**
 * Name of the role that lists a node's groups and runs membership changes for other nodes. It belongs to the built-in group `@nodes`, like
 * the peer-discovery role (`Directory`).
 */
export const CATALOG = 'catalog';

export interface GroupPlacement {
  readonly name: string;
  readonly members: readonly string[];
}

/** A group in a node's program, as that node sees it. */
export interface CatalogEntry extends GroupPlacement {
  /**
   * How the group's membership changes: a `log` group decides changes in its own replicated log, a `follower` group can inherit the members
   * of a `log` group, and a `fixed` group never changes.
   */
  readonly type: 'log' | 'follower' | 'fixed';
  /** True if the reporting node has the role that takes client requests for this group, and so can run the group's membership change. */
  readonly acceptsCalls: boolean;
  /**
   * For a group that inherits its members (type `follower`): the name of the group that this node is configured to inherit them from, if
   * any.
   */
  readonly log: string | undefined;
  /**
   * The newest membership configuration of this group's log or, for a group without a log, of the log whose membership it inherits.
   * Undefined before the first membership change.
   */
  readonly configuration: LogConfiguration | undefined;
}

export interface LogConfiguration {
  readonly version: number;
  readonly followers: readonly string[];
}

/** A node's list of groups, from which membership changes are planned: those that it runs, and those that it knows other nodes run. */
export interface Catalog {
  readonly groups: readonly CatalogEntry[];
  /** Groups that do not include this node, as last advertised by other members. */
  readonly elsewhere: readonly GroupPlacement[];
  readonly formation?: FormationReport | undefined;
}

/** A node's evidence for finding the groups that wait for removed nodes (`findStrandedGroups`). */
export interface FormationReport {
  /** The groups that this node has not formed, and has not seen formed, with its current data. */
  readonly unformedGroups: readonly UnformedGroup[];
  /** The groups of which this node has data, although its program lacks them. */
  readonly retiredGroups: readonly string[];
  /** The nodes that have left one of this node's groups. They may still be members of others. */
  readonly formerMembers: readonly string[];
  /** The added members that lack a role. `initialMembers` would give them every role. */
  readonly restrictedMembers: readonly string[];
  /** Releases up to 0.14 do not send it, and ignore its bytes. */
  readonly start?: StartReport | undefined;
}

/** A node's part in starting new groups on the current members (`planGroupStart`). */
export interface StartReport {
  /** The id of the node's data directory. */
  readonly generation: string;
  /** The log that this node would ask to start groups, or an empty string. */
  readonly log: string;
  /** The unformed groups that this log could start. */
  readonly pending: readonly string[];
  /** Those of them that cannot form on the initial nodes, because this initial voter has never agreed to that. */
  readonly prevented: readonly string[];
}

export interface UnformedGroup {
  readonly name: string;
  /** The initial acceptors. */
  readonly voters: readonly string[];
  /** The nodes whose data the reporting node's acceptor has on record. */
  readonly registered: readonly string[];
}

/** `MemberChanges` in serializable form. */
export interface SerializedMemberChanges {
  readonly add: readonly string[];
  readonly remove: readonly string[];
  readonly replace: readonly string[];
  readonly roles: readonly { readonly node: string; readonly roles: readonly string[] }[];
  readonly quorums: QuorumRule | undefined;
  readonly force: boolean;
  /** Not sent to other nodes. A node that adds or replaces itself changes its own groups. */
  readonly unlessRemoved?: boolean;
  /** Not sent to other nodes either. */
  readonly isApprovedJoin?: boolean;
}

/** Fields that match a response to its request: the response echoes both. */
export interface CorrelationFields {
  /** A random number that the requesting node draws at each start, so that it can drop responses to requests from before a restart. */
  readonly incarnation: number;
  readonly id: number;
}

export interface ListGroups extends CorrelationFields {
  readonly kind: 'listGroups';
}

export interface GroupList extends CorrelationFields, Catalog {
  readonly kind: 'groupList';
}

/** Asks a node to change the members of one of its groups. The requester repeats the message until the change ends. */
export interface ChangeGroupMembersRequest extends CorrelationFields, SerializedMemberChanges {
  readonly kind: 'changeGroup';
  readonly group: string;
  readonly timeoutMs: number;
}

export interface DelegatedMemberChangeStatus {
  /**
   * Status of a membership change that this node runs for another node. `failed` means that this node cannot run it, but a different node
   * may.
   */
  readonly status: 'waiting' | 'done' | 'refused' | 'failed';
  /** The code of the `RefusedError` if the group refused the membership change (status `refused`). */
  readonly code: string;
  readonly reason: string;
}

export interface ChangeGroupMembersResponse extends CorrelationFields, DelegatedMemberChangeStatus {
  readonly kind: 'groupChange';
}

export type CatalogRequest = ListGroups | ChangeGroupMembersRequest;
export type CatalogResponse = GroupList | ChangeGroupMembersResponse;

const names = list(ascii, 1);
const correlated = { incarnation: index, id: index };
const placement = { name: ascii, members: names };

const placementsField = list(structure<GroupPlacement>(placement), 5);

const entry = structure<CatalogEntry>({
  ...placement,
  type: oneOf('log', 'follower', 'fixed'),
  acceptsCalls: flag,
  log: orNone(ascii),
  configuration: orNone(structure<LogConfiguration>({ version: index, followers: names })),
});

const formation = trailing(
  structure<FormationReport>({
    unformedGroups: list(structure<UnformedGroup>({ name: ascii, voters: names, registered: names }), 9),
    retiredGroups: names,
    formerMembers: names,
    restrictedMembers: names,
    start: trailing(structure<StartReport>({ generation: ascii, log: ascii, pending: names, prevented: names })),
  }),
);

/** Codecs of the messages that list a node's groups or ask it to change their members. */
export const catalogWire: Readonly<Record<(CatalogRequest | CatalogResponse)['kind'], MessageCodec>> = {
  listGroups: since(4, message<ListGroups>('listGroups', correlated)),
  groupList: since(4, message<GroupList>('groupList', { ...correlated, groups: list(entry, 9), elsewhere: placementsField, formation })),
  changeGroup: since(
    4,
    message<Omit<ChangeGroupMembersRequest, 'unlessRemoved' | 'isApprovedJoin'>>('changeGroup', {
      ...correlated,
      group: ascii,
      timeoutMs: index,
      add: names,
      remove: names,
      replace: names,
      roles: list(structure<SerializedMemberChanges['roles'][number]>({ node: ascii, roles: names }), 5),
      quorums: orNone(ruleField),
      force: flag,
    }),
  ),
  groupChange: since(
    4,
    message<ChangeGroupMembersResponse>('groupChange', {
      ...correlated,
      status: oneOf('waiting', 'done', 'refused', 'failed'),
      code: ascii,
      reason: text,
    }),
  ),
};

/**
 * A group that no responding node has seen formed, and whose initial voters include a node that was removed from the cluster, or one
 * that prevents its formation. If it is new, it never forms, because that needs every initial voter once. (`RULES.md` §10)
 */
export interface StrandedGroup {
  /** The initial voters that were removed. */
  readonly removed: readonly string[];
  /** The members whose response is missing from the proof that the group is unformed. */
  readonly silent: readonly string[];
  /** True if the group is proven never to have formed, so that it holds no data. */
  readonly isUnformed: boolean;
  /** True if a log starts the group on the current members, once it is proven unformed and they all run it. */
  readonly startsByItself?: boolean;
  /** The cause and its remedy. */
  readonly reason: string;
}

export type StrandedGroups = ReadonlyMap<string, StrandedGroup>;
