import { createHash, randomInt, timingSafeEqual } from 'node:crypto';
import type { Socket } from 'node:net';
import type { StoreCommand } from '../store/command-definition.js';
import { LEADERLESS_COMMANDS, STORE_COMMANDS } from '../store/commands.js';
import { DATABASE_COUNT, MAX_VALUE_BYTES } from '../store/limits.js';
import { Failure, type Reply, replyWeight } from '../store/reply.js';
import { AvailabilityCheck } from './availability-check.js';
import type { Backend } from './backend-interface.js';
import { listLocalClients } from './client-list.js';
import { ClientMemoryLimit, clientBytesWithin } from './client-memory-limit.js';
import { ClientStats, type LookupCounts } from './client-stats.js';
import { ClockSkewCompensator } from './clock-skew-compensator.js';
import { FailoverAnnouncer } from './failover-announcer.js';
import { infoText } from './info.js';
import { LIMITS } from './limits.js';
import { PeerServerExchange } from './peers/peer-server-exchange.js';
import { PubSub } from './pub-sub.js';
import { type ConnectionHandle, DEFAULT_USER, Session } from './session.js';
import { KEEP_ALIVE_SECONDS, type ServerSettings } from './settings.js';

/** Grace period in ms for a client to authenticate, after which it may be evicted for a new client. */
const AUTH_GRACE_MS = 1_000;

const digestOf = (password: string): Buffer => createHash('sha256').update(password, 'latin1').digest();
const UNKNOWN_USER_DIGEST = digestOf('');

/** Server state shared by all Redis connections of a node: sessions, authentication, pub/sub, availability and statistics. */
export class ServerState {
  readonly sessions = new Set<Session>();
  readonly memoryLimit: ClientMemoryLimit;
  readonly logTime: ClockSkewCompensator;
  readonly availability: AvailabilityCheck;
  /** Exchanges subscriber counts, addresses and client lists with the other nodes' Redis servers; undefined if the store has no log. */
  readonly cluster: PeerServerExchange | undefined;
  readonly pubsub: PubSub;
  readonly failover: FailoverAnnouncer = new FailoverAnnouncer(this);
  readonly startedAt = Date.now();
  stats = new ClientStats();
  /** The number of clients' commands that the store has executed. Unlike `stats`, it omits refused commands, and is never reset. */
  executedCommands = 0;
  port = 0;
  /**
   * True if clients may have been directed to this node as the master by its SENTINEL replies. If the node stalls, all clients are then
   * disconnected so that they fail over, and the flag is reset.
   */
  isSentinelMaster = false;
  #hadReplica = false;
  #lastId = 0;
  readonly #passwords: ReadonlyMap<string, Buffer>;
  readonly #alternatePassword: Buffer | undefined;
  /** The replicated commands that this node may propose, by name. */
  readonly storeCommands: ReadonlyMap<string, StoreCommand>;

  constructor(
    readonly backend: Backend,
    readonly settings: ServerSettings,
  ) {
    this.storeCommands = backend.protocol === 'epaxos' ? LEADERLESS_COMMANDS : STORE_COMMANDS;
    this.logTime = new ClockSkewCompensator(backend);
    this.availability = new AvailabilityCheck(backend);
    this.cluster =
      backend.peers &&
      new PeerServerExchange(backend, backend.peers, {
        isEnabled: () => this.availability.hasReplica && !this.availability.isCutOff,
        address: () => settings.address && { host: settings.address.host, port: settings.address.port ?? this.port },
        listClients: (args) => listLocalClients(args, this),
        onGap: () => this.pubsub.disconnectAll(),
      });
    // Start client ids at a random offset. CLIENT LIST shows the clients of all nodes, and CLIENT KILL must not mistake a remote client's
    // id for a local one.
    if (this.cluster !== undefined) this.#lastId = randomInt(1, 2 ** 20) * 2 ** 32;
    this.pubsub = new PubSub(this.cluster);
    backend.listeners?.receiverRoles.add((channel, message) => this.pubsub.deliver(channel, message));
    if (backend.listeners !== undefined) backend.listeners.hasClients = () => this.sessions.size > 0;
    const { heldBytes = clientBytesWithin(backend.memory) } = settings;
    this.memoryLimit = new ClientMemoryLimit(() => Array.from(this.sessions, ({ connection }) => connection), heldBytes);
    // Input is decoded as latin1, one char per byte, and clients send UTF-8. Convert the configured credentials to the same form.
    const latin1 = (text: string): string => Buffer.from(text).toString('latin1');
    this.#passwords = new Map(Object.entries(settings.users).map(([user, password]) => [latin1(user), digestOf(latin1(password))]));
    this.#alternatePassword = settings.alternatePassword === undefined ? undefined : digestOf(latin1(settings.alternatePassword));
  }

  get requiresPassword(): boolean {
    return this.#passwords.size > 0;
  }

  /**
   * Checks a user's password. If no passwords are configured, the default user is accepted with any password, as in Redis, and all other
   * users are refused.
   */
  checkPassword(user: string, password: string): boolean {
    if (!this.requiresPassword) return user === DEFAULT_USER;
    // Compare in constant time, so that timing reveals neither whether the user exists nor how much of the password is right.
    const digest = digestOf(password);
    const isMatch = timingSafeEqual(digest, this.#passwords.get(user) ?? UNKNOWN_USER_DIGEST);
    const isAlternate = this.#alternatePassword !== undefined && timingSafeEqual(digest, this.#alternatePassword);
    return (isMatch || (isAlternate && user === DEFAULT_USER)) && this.#passwords.has(user);
  }

  openSession({ remoteAddress, remotePort, localAddress, localPort }: Socket, connection: ConnectionHandle): Session {
    const addresses = [`${remoteAddress}:${remotePort}`, `${localAddress}:${localPort}`] as const;
    const session = new Session(++this.#lastId, ...addresses, this.requiresPassword ? undefined : DEFAULT_USER, connection);
    this.sessions.add(session);
    this.stats.connections++;
    return session;
  }

  closeSession(session: Session): void {
    this.sessions.delete(session);
    this.pubsub.unsubscribeAll(session);
  }

  /**
   * Runs the availability check; call it every `CHECK_INTERVAL_MS`. A node that is stalled or has lost its replica disconnects the clients
   * that would otherwise wait forever: subscribers, blocked clients and, as Redis Sentinel does in a failover, all clients that may have
   * been directed here as the master.
   */
  checkAvailability(): void {
    const { availability, pubsub } = this;
    const blockedClients = this.backend.listeners?.awaited;
    const wasStalled = availability.isStalled;
    availability.check(this.isSentinelMaster || pubsub.sessions.size > 0 || (blockedClients?.size ?? 0) > 0);
    const { hasReplica } = availability;
    const lostReplica = this.#hadReplica && !hasReplica;
    this.#hadReplica = hasReplica;
    // Record whether this node has a replica that can wake clients blocked in commands such as BLPOP. Without one, they must poll.
    if (blockedClients !== undefined) blockedClients.isFed = hasReplica;
    if (!availability.isStalled) this.cluster?.refresh();
    void this.failover.announceLostNodes();
    if (!availability.isStalled && !lostReplica) return;
    if (!wasStalled) this.failover.announceDeparture();
    pubsub.disconnectAll();
    // This node has lost the cluster or its replica. Unlike subscribers, which miss messages, other clients are only delayed, so disconnect
    // them only if the stall has lasted for two checks or the replica is gone.
    if (!wasStalled && !lostReplica) return;
    for (const { unblock, connection } of this.sessions) if (unblock !== undefined || this.isSentinelMaster) connection.end();
    this.isSentinelMaster = false;
  }

  /**
   * Evicts the oldest unauthenticated client to free a slot for a new one. Returns false if no such client has exceeded the grace period.
   */
  evictUnauthenticated(): boolean {
    for (const session of this.sessions) {
      if (Date.now() - session.connectedAt < AUTH_GRACE_MS) return false;
      if (session.user !== undefined) continue;
      this.sessions.delete(session);
      session.connection.destroy();
      return true;
    }
    return false;
  }

  /** Returns the settings that CONFIG GET reports, under their Redis names. */
  configParameters(): Readonly<Record<string, string>> {
    const { timeout, maxclients } = this.settings;
    const numbers = { timeout, maxclients, port: this.port, databases: DATABASE_COUNT, 'tcp-keepalive': KEEP_ALIVE_SECONDS };
    return {
      ...Object.fromEntries(Object.entries(numbers).map(([name, value]) => [name, String(value)])),
      maxmemory: String(this.backend.memory?.budgetBytes ?? 0),
      ...{ 'maxmemory-policy': 'noeviction', appendonly: 'yes', save: '', 'notify-keyspace-events': '' },
      'proto-max-bulk-len': String(MAX_VALUE_BYTES),
    };
  }

  async resetStats(): Promise<void> {
    this.stats = new ClientStats(await this.#keyspaceCounters());
  }

  /** Returns the local replica's counts of hits, misses and expired keys, or zeros if the query fails. */
  async #keyspaceCounters(): Promise<LookupCounts> {
    const request = { command: STORE_COMMANDS.get('DEBUG')!, args: ['TALLY'] };
    const [counts] = await this.backend.client.query([request], { consistency: 'local', deadline: 500 }).catch((): Reply[] => []);
    return Array.isArray(counts) ? (counts as unknown as LookupCounts) : [0, 0, 0];
  }

  async info(wanted: readonly string[]): Promise<string> {
    const { client } = this.backend;
    const command = STORE_COMMANDS.get('DEBUG')!;
    const requests = Array.from({ length: DATABASE_COUNT }, (_, database) => ({ command, args: ['KEYSPACE'], database }));
    const keyspaceQuery = client.query(requests, { consistency: 'local', deadline: 500 }).catch((): Reply[] => []);
    const [keyspaces, lookups] = await Promise.all([keyspaceQuery, this.#keyspaceCounters()]);
    const traffic = { ...this.stats.report(Date.now(), lookups), evicted_clients: this.memoryLimit.evictedCount };
    return infoText(this, { keyspaces, traffic }, wanted);
  }

  /**
   * Implements KEYS with paged scans, so that it does not block a large store. A store of a few thousand keys is read atomically. In a
   * larger one, keys that are added or removed during the scan may or may not be included.
   */
  async keys(pattern: string, database: number): Promise<Reply> {
    const command = this.storeCommands.get('SCAN')!;
    const found: Reply[] = [];
    let bytes = 0;
    for (let cursor = '0'; ;) {
      const [page] = await this.backend.client.query([{ command, args: [cursor, 'MATCH', pattern, 'COUNT', '10000'], database }]);
      if (page instanceof Failure) return page;
      const [next, keys] = page as [string, string[]];
      for (const key of keys) found.push(key);
      bytes += replyWeight(keys);
      if (bytes > LIMITS.keysBytes) return new Failure(`ERR KEYS would return more than ${LIMITS.keysBytes} bytes: use SCAN`);
      cursor = next;
      if (cursor === '0') return found;
    }
  }
}
