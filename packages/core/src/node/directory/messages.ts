import type { Checkpointed } from '../../consensus/small-state.js';
import { ascii, index, list, message, oneOf, structure, text } from '../../encoding/fields.js';
import { hash32 } from '../../encoding/hash32.js';
import type { WireMessages } from '../../encoding/message-codec.js';
import { type Membership, membershipField } from '../../replication/membership.js';
import type { GroupWire } from '../../transport/frame.js';
import { isPlainName } from '../../wiring/names.js';
import type { Topology } from '../../wiring/topology.js';
import { CATALOG, catalogWire, type GroupPlacement } from '../catalog/messages.js';
import { INTRODUCER, introducerWire } from '../identity/messages.js';
import { LACKING, lackingWire } from '../lacking/messages.js';
import { REMARKS, remarksWire } from '../remarks/messages.js';

/** The group that every node has besides those of the program. No group of a program can have this name. */
export const NODES = '@nodes';
export const DIRECTORY = 'directory';

/** Where a node is reached, as it said itself. */
export interface Place {
  readonly node: string;
  /** For `Transport.reach`. */
  readonly at: string;
  /** How often the node has moved: what it said last has the highest. */
  readonly moves: number;
}

/** The members of a group that has changed them. */
export interface GroupMembers {
  readonly group: string;
  readonly membership: Membership;
}

/** A node of the topology that the cluster began with. */
export interface Founder {
  readonly node: string;
  readonly roles: readonly string[];
}

/** What a node knows of others. */
export interface News {
  readonly places: readonly Place[];
  readonly groups: readonly GroupMembers[];
}

/** What the directory shows on its own node. */
export interface Heard extends News {
  /** Those that do not answer. */
  readonly silent: readonly string[];
  /** The groups of other members that do not include this node. */
  readonly foreignGroups: readonly GroupPlacement[];
  /** The nodes that run a release without a catalog. */
  readonly legacyNodes: readonly string[];
}

/** The groups that a node has advertised, in the form in which it sent them. */
export interface Advertised {
  readonly node: string;
  readonly groups: string;
}

/** To every other node, from time to time, and as an answer to that. */
export interface Tell extends News {
  readonly kind: 'tell';
  /** `again`: the last one was not answered, so perhaps the answer went to where the asker was before. */
  readonly ask: 'nothing' | 'answer' | 'again';
}

/** From a node that joins, which does not know yet what the cluster began with. */
export interface AskCluster {
  readonly kind: 'askCluster';
}

export interface Cluster extends News {
  readonly kind: 'cluster';
  readonly founders: readonly Founder[];
}

/** Local: the transport has started. `at`: where this node is reached, if that is known. */
export interface Listening {
  readonly kind: 'listening';
  readonly at: string | undefined;
}

/** Local: the log of a group has said so. */
export interface MembersTold extends GroupMembers {
  readonly kind: 'membersTold';
}

export interface AskTimer {
  readonly kind: 'askTimer';
}

/** Local: whether the transport reaches a node where it was told to. */
export interface Reaches {
  readonly kind: 'reaches';
  readonly node: string;
  readonly reaches: boolean;
}

/** Local: the result of a `probe`, which asks the transport which node is at an address. */
export type Probed = { readonly kind: 'probed'; readonly at: string } & ({ readonly node: string } | { readonly failure: string });

/** Local, to the other parts of this node. */
export type ToNode =
  | { readonly kind: 'reach'; readonly node: string; readonly at: string }
  | { readonly kind: 'probe'; readonly at: string }
  | { readonly kind: 'forget'; readonly node: string }
  | ({ readonly kind: 'members' } & GroupMembers);

export type DirectoryMessage = Tell | AskCluster | Cluster | Listening | MembersTold | Reaches | Probed | AskTimer | Checkpointed;

const news = {
  places: list(structure<Place>({ node: ascii, at: text, moves: index }), 13),
  groups: list(structure<GroupMembers>({ group: ascii, membership: membershipField }), 5),
};

export const founders = list(structure<Founder>({ node: ascii, roles: list(ascii, 1) }), 5);
export const newsFields = news;

export const tellWire = message<Tell>('tell', { ...news, ask: oneOf('nothing', 'answer', 'again') });

const wire: WireMessages<Tell | AskCluster | Cluster> = {
  tell: tellWire,
  askCluster: { ...message<AskCluster>('askCluster', {}), forStrangers: true },
  cluster: message<Cluster>('cluster', { ...news, founders }),
};

/** In frames its number depends on nothing else, so that a node that knows nothing of the cluster can ask. */
export const DIRECTORY_NUMBER = hash32(`${NODES} directory/1`);

export const NODES_WIRE: GroupWire = {
  name: NODES,
  fingerprint: 'directory/1',
  roles: [
    { name: DIRECTORY, kinds: Object.entries(wire) },
    { name: INTRODUCER, kinds: [], later: Object.entries(introducerWire) },
    { name: REMARKS, kinds: [], later: Object.entries(remarksWire) },
    { name: LACKING, kinds: [], later: Object.entries(lackingWire) },
    { name: CATALOG, kinds: [], later: Object.entries(catalogWire) },
  ],
};

export const foundersOf = (topology: Pick<Topology, 'nodes' | 'roles'>): readonly Founder[] =>
  topology.nodes.map((node) => ({ node, roles: topology.roles(node) }));

/** What others say is used only if it names nodes. */
export const isPlace = ({ node, at }: Place): boolean => isPlainName(node) && at !== '';
