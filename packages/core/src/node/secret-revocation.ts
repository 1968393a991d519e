import { NODE_METADATA, type RefreshMetadata } from '../cluster/messages/node-metadata.js';
import { secretHistoryOf } from '../cluster/peers/secret-history.js';
import { messageOf } from '../errors.js';
import { nodeProcess } from '../node-process.js';
import { DATA_DIRECTORY } from '../storage/data-directory.js';
import type { NodeIdentity } from '../wiring/injection-tokens.js';
import { isMemberOrJoining } from '../wiring/resolved-group.js';
import type { GroupClients } from './group-clients.js';
import type { NodeComponents } from './startup/node-components.js';

/** The file in the data directory, in JSON: `{ current, dropped, revoked }`, each a list of fingerprints. Releases up to 0.14 ignore it. */
const HISTORY_FILE = 'secrets.json';
/** The node's health check runs once a second. A node with two secrets is in a rotation, and polls at each check. */
const CHECKS_PER_POLL = 10;

type Fingerprints = readonly string[];
type StoredHistory = Record<'current' | 'dropped' | 'revoked', Fingerprints>;

/** The part of `NodeRuntime` that the revocation needs. */
interface RevokingNode {
  readonly id: string;
  readonly identity: NodeIdentity;
  readonly components: NodeComponents;
  readonly requiredClients: GroupClients;
  readonly contactedMembers: readonly string[];
  sendToRole(role: string, message: RefreshMetadata): void;
}

/**
 * Revokes a secret on this node once a majority of the members has dropped it, so that a node that missed a step of a rotation does not
 * keep admitting it. The first node of a rotation also has a secret that the others lack, so only a member that once had it counts. Each
 * member therefore remembers its earlier secrets. A revoked secret is accepted again once a majority has it.
 */
export class SecretRevocation {
  readonly #current: Fingerprints;
  readonly #stored: StoredHistory;
  #revoked: Fingerprints = [];
  #checks = 0;

  /** Reads the history at once, so that no port opens with a revoked secret. */
  constructor(private readonly runtime: RevokingNode) {
    const current = (this.#current = [...new Set(runtime.components.secrets.flatMap(({ fingerprints }) => fingerprints))]);
    const stored = (this.#stored = this.#read());
    if (current.length === 0) return;
    runtime.components.peers.ownSecrets = secretHistoryOf(current, stored.dropped, stored.current);
    // Other settings start afresh, because a node that refuses all its peers could never learn that they have returned to that secret.
    if (stored.current.join() === current.join()) this.#setRevoked(stored.revoked);
  }

  /** Stores the history. The storage must be open, because its lock protects the file. */
  save(): void {
    const { peers, logger } = this.runtime.components;
    const path = this.#path;
    const history = { ...peers.ownSecrets, revoked: this.#revoked };
    if (path === undefined || JSON.stringify(history) === JSON.stringify(this.#stored)) return;
    try {
      fileSystem().writeFileSync(`${path}.new`, JSON.stringify(history), { mode: 0o600 });
      fileSystem().renameSync(`${path}.new`, path);
      Object.assign(this.#stored, history);
    } catch (error) {
      logger.warn(`cannot record its secrets, so a node that misses their rotation may keep accepting the old one: ${messageOf(error)}`);
    }
  }

  check(): void {
    if (this.#current.length === 0 || !isMemberOrJoining(this.runtime.identity)) return;
    const { id, components, requiredClients } = this.runtime;
    const { peers } = components;
    const histories = requiredClients.members.list().map(({ node }) => (node === id ? peers.ownSecrets : peers.get(node).secrets));
    const isInMajority = (list: 'current' | 'dropped', secret: string): boolean =>
      2 * histories.filter((each) => each?.[list].includes(secret)).length > histories.length;
    const revoked = this.#current.filter((each) =>
      this.#revoked.includes(each) ? !isInMajority('current', each) : isInMajority('dropped', each),
    );
    if (revoked.join() !== this.#revoked.join()) {
      this.#setRevoked(revoked);
      this.save();
    }
    if (this.#checks++ % CHECKS_PER_POLL > 0 && this.#current.length === 1) return;
    const nodes = this.runtime.contactedMembers.filter((node) => node !== id);
    this.runtime.sendToRole(NODE_METADATA, { kind: 'refreshMetadata', nodes, wantsAdminAddress: true, wantsSecrets: true });
  }

  #setRevoked(revoked: Fingerprints): void {
    const { secrets, logger } = this.runtime.components;
    this.#revoked = revoked;
    for (const secret of secrets) secret.setRevoked(revoked);
    if (revoked.length > 0)
      logger.warn(
        'refuses one of its secrets, because a majority of the members has dropped it. Restart this node with their SYNOD_SECRET and SYNOD_SECRET_ALTERNATE',
      );
  }

  get #path(): string | undefined {
    const directory = this.#current.length > 0 ? this.runtime.components.storage[DATA_DIRECTORY] : undefined;
    return directory && `${directory}/${HISTORY_FILE}`;
  }

  /** A file that is missing or damaged counts as an empty history. */
  #read(): StoredHistory {
    const listOf = (value: unknown): Fingerprints => (Array.isArray(value) ? value.map(String) : []);
    const path = this.#path;
    let stored: Partial<Record<keyof StoredHistory, unknown>> | undefined;
    try {
      if (path !== undefined) stored = JSON.parse(fileSystem().readFileSync(path, 'utf8'));
    } catch {
      stored = undefined;
    }
    return { current: listOf(stored?.current), dropped: listOf(stored?.dropped), revoked: listOf(stored?.revoked) };
  }
}

const fileSystem = () => nodeProcess()!.getBuiltinModule!('node:fs');
