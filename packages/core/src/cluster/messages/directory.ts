import type { CheckpointDurable } from '../../consensus/eager-checkpointer.js';
import { ascii, flag, index, list, message, oneOf, structure, text, trailing } from '../../encoding/field-codecs.js';
import type { WireMessages } from '../../encoding/message-codec.js';
import { type Member, type Membership, membershipField } from '../../replication/log/membership.js';
import { type GroupWire, kindsOf } from '../../transport/frame-codec.js';
import { isPlainName } from '../../wiring/name-validation.js';
import type { Topology } from '../../wiring/topology.js';
import { ANNOUNCER, announcerWire } from './announcer.js';
import { CATALOG, catalogWire } from './catalog.js';
import { MISSING_GROUPS, missingGroupsWire } from './missing-groups.js';
import { metadataWire, NODE_METADATA } from './node-metadata.js';

/** Name of the built-in group that every node has in addition to the program's groups. No program's group can have this name. */
export const NODES = '@nodes';
export const DIRECTORY = 'directory';

/** The address that a node advertises for itself. */
export interface PeerAddress {
  readonly node: string;
  /** The node's network address, in the transport's own format (as passed to `Transport.reach`). */
  readonly at: string;
  /** Number of times that the node has changed its address. The newest advertisement has the highest count. */
  readonly moves: number;
}

/** A group's name and its latest membership. Gossiped only for groups that have been reconfigured. */
export interface GroupMembers {
  readonly group: string;
  readonly membership: Membership;
}

/** A node of the cluster's initial topology. */
export interface Founder {
  readonly node: string;
  readonly roles: readonly string[];
}

/** The state that directories gossip: node addresses and group memberships. */
export interface GossipState {
  readonly places: readonly PeerAddress[];
  readonly groups: readonly GroupMembers[];
}

/** What peer discovery (`Directory`) knows about the cluster. */
export interface DirectoryView extends GossipState {
  /** The nodes that this node polls: the other members of its groups, and the nodes whose addresses it knows. */
  readonly peers?: readonly string[];
  /** The members of all groups, including outgoing members while a membership change is in progress. */
  readonly members: readonly string[];
  /** True if this node was a member by name while it had its current data directory, and has been removed. */
  readonly hasLeft: boolean;
  /** The nodes that do not answer this node's gossip requests. */
  readonly silent: readonly string[];
}

/** The list of groups that one node gossiped, still encoded as the string that it sent. */
export interface AdvertisedGroups {
  readonly node: string;
  readonly groups: string;
}

/** The gossip message: sent periodically to every other node, and in reply to such a message. */
export interface Gossip extends GossipState {
  readonly kind: 'gossip';
  /**
   * Whether the recipient should reply with its own gossip. `again` requests a reply after the previous request went unanswered, possibly
   * because the reply went to the sender's old address. With `nothing`, `groups` may be any subset of the sender's memberships.
   */
  readonly ask: 'nothing' | 'answer' | 'again';
}

/** Requests the cluster's initial topology. Sent by a joining node. */
export interface TopologyRequest {
  readonly kind: 'topologyRequest';
  /** Requests a `DataReport`, also from a node that is still waiting for a cluster. */
  readonly round?: number | undefined;
}

/** A node's description of its data directory. */
export interface DataReport {
  /** The `round` of the request. */
  readonly round: number;
  readonly generation: string;
  /** True if the data was restored, and has no cluster id yet. */
  readonly isRestored: boolean;
  /** True if the cluster id was created with this data directory, or if the sender is founding a cluster that has no id yet. */
  readonly isFounder: boolean;
  /**
   * Set if the sender knows data of the requester: the generation with which the requester founded the cluster, or else '' if it has
   * advertised an address.
   */
  readonly requesterData?: string | undefined;
}

/** The reply to `TopologyRequest`. */
export interface TopologyResponse extends GossipState {
  readonly kind: 'topologyResponse';
  /** Empty if the sender is still waiting for a cluster. */
  readonly founders: readonly Founder[];
  readonly data?: DataReport | undefined;
}

/** Local: the transport has started. `at` is this node's address, if known. */
export interface TransportStarted {
  readonly kind: 'transportStarted';
  readonly at: string | undefined;
}

/** A node-local message to the directory: a group's log has reported a membership change. */
export interface MembershipUpdate extends GroupMembers {
  readonly kind: 'membershipUpdate';
}

/** Local: reports whether the transport can reach a node at its current address. */
export interface PeerReachabilityUpdate {
  readonly kind: 'reachabilityUpdate';
  readonly node: string;
  readonly reaches: boolean;
}

/** Local: the result of a `probe`, which asks the transport which node is at an address. */
export type AddressProbeResult = { readonly kind: 'probed'; readonly at: string } & (
  | { readonly node: string }
  | { readonly failure: string }
);

/** Local messages from the directory to the other components of its node. */
export type DirectoryOutput =
  | { readonly kind: 'reach'; readonly node: string; readonly at: string }
  | { readonly kind: 'probe'; readonly at: string }
  | { readonly kind: 'forget'; readonly node: string }
  | ({ readonly kind: 'members' } & GroupMembers);

export type DirectoryMessage =
  | Gossip
  | TopologyRequest
  | TopologyResponse
  | TransportStarted
  | MembershipUpdate
  | PeerReachabilityUpdate
  | AddressProbeResult
  | { readonly kind: 'gossipTimer' }
  /** The changed memberships have been sent, and the gossip of all memberships is due. */
  | { readonly kind: 'fullGossipTimer' }
  | CheckpointDurable;

export const gossipFields = {
  places: list(structure<PeerAddress>({ node: ascii, at: text, moves: index }), 13),
  groups: list(structure<GroupMembers>({ group: ascii, membership: membershipField }), 5),
};

export const founders = list(structure<Founder>({ node: ascii, roles: list(ascii, 1) }), 5);

export const gossipWire = message<Gossip>('gossip', { ...gossipFields, ask: oneOf('nothing', 'answer', 'again') });

const data = trailing(
  structure<DataReport>({ round: index, generation: ascii, isRestored: flag, isFounder: flag, requesterData: trailing(ascii) }),
);

const wire: WireMessages<Gossip | TopologyRequest | TopologyResponse> = {
  gossip: gossipWire,
  topologyRequest: { ...message<TopologyRequest>('topologyRequest', { round: trailing(index) }), isAcceptedFromAnyCluster: true },
  topologyResponse: {
    ...message<TopologyResponse>('topologyResponse', { ...gossipFields, founders, data }),
    isAcceptedFromAnyCluster: true,
  },
};

export const NODES_WIRE: GroupWire = {
  name: NODES,
  fingerprint: 'directory/1',
  roles: [
    { name: DIRECTORY, kinds: kindsOf(wire, { '*': [DIRECTORY] }) },
    { name: ANNOUNCER, kinds: [], later: Object.entries(announcerWire) },
    { name: NODE_METADATA, kinds: [], later: kindsOf(metadataWire, { '*': [NODE_METADATA] }) },
    { name: MISSING_GROUPS, kinds: [], later: kindsOf(missingGroupsWire, { '*': [MISSING_GROUPS] }) },
    { name: CATALOG, kinds: [], later: Object.entries(catalogWire) },
  ],
};

export const foundersOf = (topology: Pick<Topology, 'nodes' | 'roles'>): readonly Founder[] =>
  topology.nodes.map((node) => ({ node, roles: topology.roles(node) }));

/** Returns the members of a group's newest configuration and, until that membership change is complete, those of the previous one. */
export const activeMembersOf = ({ newest, before, settled }: Membership): readonly Member[] =>
  settled.era === newest.era ? newest.members : [...newest.members, ...(before?.members ?? [])];

/** Validates an address received from another node: the node name must be valid, and the address not empty. */
export const isPeerAddress = ({ node, at }: PeerAddress): boolean => isPlainName(node) && at !== '';
