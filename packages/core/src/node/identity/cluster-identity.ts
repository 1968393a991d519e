import { sameBytes } from '../../encoding/bytes.js';
import type { ClusterIdHandshake, HandshakeMessage, HandshakeRejection } from '../../transport/cluster-id-handshake.js';
import { type BootstrapSet, formatClusterId, isSameBootstrapSet, isSameCluster } from './bootstrap-set.js';
import { ClusterIdCheck } from './cluster-id-check.js';
import { type ClusterIdHeader, decodeClusterIdHeader, encodeClusterIdHeader } from './cluster-id-header.js';
import { clusterIdHeaderIn, compatibleOpeningOf, openingOf } from './opening.js';

/** The local node, as `ClusterIdentity` needs to know it. */
export interface LocalNode {
  readonly node: string;
  readonly generation: string;
  /** The name of the cluster. */
  readonly cluster: string;
  /** The nodes that the program lists. Stored data from another cluster may list different ones. */
  readonly named?: readonly string[];
}

/** The membership information that `ClusterIdentity` needs. */
export interface MembershipView {
  /** Returns the current voting nodes. */
  voters(): readonly string[];
  /** True if `node`, provided that it belongs to this cluster, must run a version that supports cluster ids. */
  isNew(node: string): boolean;
  /** True if some log has a format that only versions with cluster ids can read. */
  readonly areNew: boolean;
}

const openings = (introduction: ClusterIdHeader): EncodedHeaders => {
  const bytes = encodeClusterIdHeader(introduction);
  return { forAll: compatibleOpeningOf(bytes), short: openingOf(bytes) };
};

const unknown = (node: string): HandshakeRejection => ({
  why: 'introduction',
  detail: `node ${node} does not know its cluster id, since it is new or because of lost data, and is waiting to learn it from a majority of the other nodes`,
});

const notYet = (node: string): HandshakeRejection => ({
  why: 'introduction',
  detail: `this node is new or has lost its data, but ${node} has the data of an existing cluster: do not delete that data. This node joins once a majority of the other nodes agrees with ${node}; if a majority has lost its data, see docs/backup.md`,
});

/** Max number of nodes tracked. A bound is needed because clients keep connecting under new names. */
const MAX_TRACKED_NODES = 10_000;

/** The two encodings of an introduction as the first message of a frame. */
interface EncodedHeaders {
  readonly forAll: HandshakeMessage;
  /** The compact encoding, for nodes that have introduced themselves. */
  readonly short: HandshakeMessage;
}

/**
 * Establishes and checks the cluster id, which distinguishes this cluster's nodes from the nodes of other clusters, even of the same name.
 * (For operators, see `docs/operate.md`.)
 *
 * - Bootstrap: the id is created once all voting nodes have met, and each has reported that it sees the same nodes with the same
 *   generations. All therefore derive the same id, in any order and without a further round. A node that missed this step finds itself in
 *   the founding set that the others send.
 * - A node that joins later, or has lost its data, adopts the id that a majority of the others have. Nodes of older versions, which have no
 *   id, are not counted.
 * - Until then, nodes without an id accept each other's messages, as they must to form a cluster.
 * - A node that other members regard as foreign serves no calls until a member confirms its id. A node that reaches no member cannot know,
 *   and serves as far as it can.
 */
export class ClusterIdentity implements ClusterIdHandshake {
  /** The last introduction from each node. Needed only until the id is known. */
  readonly #said = new Map<string, ClusterIdHeader>();
  /** Nodes whose last frame had no introduction, as from older versions. Needed only until the id is known. */
  readonly #older = new Set<string>();
  /** Nodes that have not yet shown that they know the id. */
  readonly #unaware = new Set<string>();
  /** Nodes that have introduced themselves, and therefore understand introductions. */
  readonly #modern = new Set<string>();
  #waiting = new Set<string>();
  /** The brief introduction, which contains only the id. */
  #brief: EncodedHeaders;
  #whole: EncodedHeaders;
  #seen: BootstrapSet = new Map();
  readonly #clusterIdCheck: ClusterIdCheck;
  /** Called when there is an update to send to other nodes. */
  changed: () => void = () => {};

  /** Called when this node has adopted the id from other nodes. */
  told: () => void = () => {};

  /** `founding` is the persisted founding set, if any. */
  constructor(
    private readonly self: LocalNode,
    private readonly membershipView: MembershipView,
    private founding?: BootstrapSet,
  ) {
    const { node: own, named = [] } = self;
    this.#clusterIdCheck = new ClusterIdCheck((node) => node !== own && (named.includes(node) || membershipView.voters().includes(node)));
    this.#whole = this.#introduction();
    this.#brief = this.#whole;
    if (founding !== undefined) this.#know(founding);
  }

  /** The cluster's founding set; undefined until the id is known. */
  get known(): BootstrapSet | undefined {
    return this.founding;
  }

  get isPastReturn(): boolean {
    return this.membershipView.areNew;
  }

  /** The human-readable cluster id. */
  get text(): string | undefined {
    return this.founding && formatClusterId(this.founding);
  }

  /**
   * The reason why this node's data seems to belong to another cluster. Set if a member has a different id and none has confirmed this one
   * yet.
   */
  get doubt(): string | undefined {
    return this.#clusterIdCheck.doubt;
  }

  /**
   * Calls `done` once another member has confirmed or denied that this node's data belongs to its cluster. Calls it immediately if there is
   * no other voter, or no id yet.
   */
  met(done: () => void): void {
    const isAlone = this.membershipView.voters().every((node) => node === this.self.node);
    if (isAlone || this.founding === undefined) done();
    else this.#clusterIdCheck.met(done);
  }

  /**
   * True if `node` has introduced itself. Older versions do not, and they would also log warnings about other messages that they do not
   * know.
   */
  isModern(node: string): boolean {
    return this.#modern.has(node);
  }

  /** Returns and clears the set of nodes that are due an update from this node. */
  takeWaiting(): Iterable<string> {
    const waiting = this.#waiting;
    this.#waiting = new Set();
    return waiting;
  }

  to(node: string): HandshakeMessage {
    const { forAll, short } = this.#unaware.has(node) ? this.#whole : this.#brief;
    return this.#modern.has(node) ? short : forAll;
  }

  in(handshakeMessage: HandshakeMessage): Uint8Array | undefined {
    return clusterIdHeaderIn(handshakeMessage);
  }

  heard(from: string, introduction: Uint8Array | undefined): HandshakeRejection | undefined {
    if (introduction === undefined) {
      this.#modern.delete(from);
      if (this.founding === undefined) this.#hearOlder(from);
      else if (this.membershipView.isNew(from)) return this.#old(from);
      this.#clusterIdCheck.agrees(from);
      return undefined;
    }
    if (this.#modern.size >= MAX_TRACKED_NODES) this.#modern.clear();
    this.#modern.add(from);
    if (this.founding !== undefined && sameBytes(introduction, this.#brief.short.bytes)) {
      this.#unaware.delete(from);
      this.#clusterIdCheck.agrees(from);
      return undefined;
    }
    const said = decodeClusterIdHeader(introduction);
    return this.founding === undefined ? this.#learn(from, said) : this.#judge(from, said, this.founding);
  }

  /**
   * Creates the id if all voting nodes have met and agree on the founding set, which is immediate for a single node. A node without a vote
   * checks only whether the voters agree.
   */
  look(): void {
    if (this.founding !== undefined) return;
    const voters = this.membershipView.voters();
    const seen = new Map<string, string>();
    for (const node of voters) {
      const said = this.#said.get(node)?.more;
      const data = node === this.self.node ? this.self.generation : said?.isKnown === false ? said.generation : undefined;
      if (data !== undefined) seen.set(node, data);
    }
    const agrees = (node: string): boolean =>
      node === this.self.node || isSameBootstrapSet(this.#said.get(node)?.more?.founding ?? new Map(), seen);
    if (voters.length > 0 && seen.size === voters.length && voters.every(agrees)) return this.#know(seen);
    if (isSameBootstrapSet(seen, this.#seen)) return;
    this.#seen = seen;
    this.#whole = this.#introduction();
    this.#brief = this.#whole;
    this.#tell(voters.filter((node) => this.#modern.has(node)));
  }

  /** Called after other nodes have had time to answer. A non-voting node adopts the id of the nodes that answered, if they all agree. */
  believe(): void {
    const known = this.#known;
    const [first] = known;
    if (this.founding !== undefined || first === undefined || this.membershipView.voters().includes(this.self.node)) return;
    if (!known.every(({ identity }) => identity === first.identity)) return;
    this.#know(first.founding);
    this.told();
  }

  // ── before the id is known ─────────────────────────────────────────────────────────────────────────────────────────

  #learn(from: string, said: ClusterIdHeader): HandshakeRejection | undefined {
    const { identity, more } = said;
    // A node that sent only the id will send the full introduction once it receives a frame from this node.
    if (more === undefined) return notYet(from);
    if (this.#said.size >= MAX_TRACKED_NODES) this.#said.clear();
    this.#said.set(from, said);
    this.#older.delete(from);
    if (!more.isKnown) {
      this.look();
      return undefined;
    }
    if (more.founding.get(this.self.node) === this.self.generation) this.#know(more.founding);
    else if (!this.#believeMost(identity)) return notYet(from);
    return undefined;
  }

  /** Records a node of an older version. It cannot report a cluster id, so a majority of the other nodes is enough. */
  #hearOlder(node: string): void {
    if (this.#older.has(node)) return;
    if (this.#older.size >= MAX_TRACKED_NODES) this.#older.clear();
    this.#older.add(node);
    this.#said.delete(node);
    this.#known.some(({ identity }) => this.#believeMost(identity));
  }

  /** Adopts this id if a majority of the other voting nodes have it, counting only nodes that support ids. */
  #believeMost(identity: string): boolean {
    const others = this.membershipView.voters().filter((node) => node !== this.self.node && !this.#older.has(node));
    const agree = this.#known.filter((other) => other.identity === identity);
    const [first] = agree;
    if (first === undefined || 2 * agree.length <= others.length) return false;
    this.#know(first.founding);
    this.told();
    return true;
  }

  get #known(): readonly { readonly identity: string; readonly founding: BootstrapSet }[] {
    return [...this.#said.values()].flatMap(({ identity, more }) => (more?.isKnown ? [{ identity, founding: more.founding }] : []));
  }

  #know(founding: BootstrapSet): void {
    this.founding = founding;
    const others = [...this.#said.keys()];
    for (const node of others) this.#unaware.add(node);
    this.#said.clear();
    this.#older.clear();
    this.#brief = openings({ identity: formatClusterId(founding) });
    this.#whole = this.#introduction();
    this.#tell(others);
  }

  #tell(nodes: Iterable<string>): void {
    for (const node of nodes) this.#waiting.add(node);
    this.changed();
  }

  // ── after the id is known ──────────────────────────────────────────────────────────────────────────────────────────

  #judge(from: string, { identity, more }: ClusterIdHeader, founding: BootstrapSet): HandshakeRejection | undefined {
    if (this.#unaware.size >= MAX_TRACKED_NODES) this.#unaware.clear();
    this.#unaware.add(from);
    if (more?.isKnown === false) {
      this.#tell([from]);
      return founding.get(from) === more.generation ? undefined : unknown(from);
    }
    if (more === undefined || !isSameCluster(founding, more.founding)) return this.#stranger(from, identity);
    // If the membership changed during bootstrap, nodes may have met different sets of peers, so merge the sets.
    this.#clusterIdCheck.agrees(from);
    const all = new Map([...founding, ...more.founding]);
    if (all.size > founding.size) this.#know(all);
    // The sender used the full introduction only because it has not yet learned that this node knows the id too.
    if (identity === this.text) this.#unaware.delete(from);
    return undefined;
  }

  #introduction(): EncodedHeaders {
    const { founding, self } = this;
    const more = { generation: self.generation, isKnown: founding !== undefined, founding: founding ?? this.#seen };
    return openings({ identity: this.text ?? '', more });
  }

  #stranger(from: string, identity: string): HandshakeRejection {
    const detail = `node ${from} is a member of another cluster that is also named ${JSON.stringify(this.self.cluster)}: its cluster id is ${identity}, and this node's is ${this.text}. Its messages are ignored. Either an address points to the wrong cluster, or one of the two nodes uses another cluster's data: correct the address or the data directory. A restored cluster has a new id: stop all nodes of the old one`;
    this.#clusterIdCheck.isStranger(from, detail);
    return { why: 'cluster', detail };
  }

  #old(from: string): HandshakeRejection {
    return {
      why: 'cluster',
      detail: `node ${from} sends no cluster id: it runs an older version of Synod, which can no longer read the log. Upgrade it; or, if it is a member of another cluster, correct the address`,
    };
  }
}
