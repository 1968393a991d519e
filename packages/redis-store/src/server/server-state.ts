import { createHash, randomInt, timingSafeEqual } from 'node:crypto';
import type { Socket } from 'node:net';
import type { StoreCommand } from '../store/command.js';
import { STORE_COMMANDS } from '../store/commands.js';
import { NEW_FORMAT, TYPES_FORMAT } from '../store/format.js';
import { DATABASE_COUNT, MAX_VALUE_BYTES } from '../store/limits.js';
import { Failure, type Reply, replyWeight } from '../store/reply.js';
import { Availability } from './availability.js';
import type { Backend } from './backend.js';
import { listLocalClients } from './client-commands.js';
import { ClientMemoryLimit } from './client-memory-limit.js';
import { ClientStats, type LookupCounts } from './client-stats.js';
import { infoText } from './info.js';
import { LIMITS } from './limits.js';
import { LogFormat } from './log-format.js';
import { LogTime } from './log-time.js';
import { ClusterView } from './peers/cluster-view.js';
import { type ConnectionHandle, DEFAULT_USER, Session } from './session.js';
import { KEEP_ALIVE_SECONDS, type ServerSettings } from './settings.js';
import { PubSub } from './subscriptions.js';

/** Grace period in ms for a client to authenticate, after which it may be evicted for a new client. */
const AUTH_GRACE_MS = 1_000;

const digestOf = (password: string): Buffer => createHash('sha256').update(password, 'latin1').digest();
const UNKNOWN_USER_DIGEST = digestOf('');

/** Server state shared by all Redis connections of a node: sessions, authentication, pub/sub, availability and statistics. */
export class ServerState {
  readonly sessions = new Set<Session>();
  readonly crowd: ClientMemoryLimit;
  readonly logTime: LogTime;
  readonly availability: Availability;
  /** The view of the other nodes' Redis servers; undefined if the store has no log. */
  readonly cluster: ClusterView | undefined;
  readonly pubsub: PubSub;
  readonly startedAt = Date.now();
  traffic = new ClientStats();
  port = 0;
  /** True if this node has named itself as the master to a Sentinel client since it last disconnected all clients. */
  isSentinelMaster = false;
  #hadReplica = false;
  #lastId = 0;
  readonly #passwords: ReadonlyMap<string, Buffer>;
  readonly logFormat: LogFormat;

  constructor(
    readonly backend: Backend,
    readonly settings: ServerSettings,
  ) {
    this.logFormat = new LogFormat(backend);
    this.logTime = new LogTime(backend, () => this.takesNewCommands);
    this.availability = new Availability(backend);
    this.cluster =
      backend.peers &&
      new ClusterView(backend, backend.peers, {
        isEnabled: () => this.logFormat.current >= TYPES_FORMAT && this.availability.hasReplica && !this.availability.isCutOff,
        format: () => this.logFormat.current,
        address: () => settings.address && { host: settings.address.host, port: settings.address.port ?? this.port },
        listClients: (args) => listLocalClients(args, this),
        onGap: () => this.pubsub.disconnectAll(),
      });
    // CLIENT LIST shows the ids of all nodes, and CLIENT KILL must not mistake one for the id of a local client.
    if (this.cluster !== undefined) this.#lastId = randomInt(1, 2 ** 20) * 2 ** 32;
    this.pubsub = new PubSub(this.cluster);
    backend.audience?.hearers.add((channel, message) => this.pubsub.deliver(channel, message));
    this.crowd = new ClientMemoryLimit(() => Array.from(this.sessions, ({ line }) => line), settings.heldBytes);
    // Input is decoded as latin1, one char per byte, and clients send UTF-8. Convert the configured credentials to the same form.
    const latin1 = (text: string): string => Buffer.from(text).toString('latin1');
    this.#passwords = new Map(Object.entries(settings.users).map(([user, password]) => [latin1(user), digestOf(latin1(password))]));
  }

  /** True if every replica supports the commands added after the first log format. Once true, it stays true. */
  get takesNewCommands(): boolean {
    return this.logFormat.current >= NEW_FORMAT;
  }

  /**
   * Returns the version of the command that every replica executes identically, or undefined if some replica may not support it. Without a
   * log there is no way to know when the last old node is gone, so the command set stays fixed.
   */
  asKnown(command: StoreCommand): StoreCommand | undefined {
    return this.logFormat.versionOf(command);
  }

  /** True if a password is required. */
  get guarded(): boolean {
    return this.#passwords.size > 0;
  }

  /**
   * Checks a user's password. If no passwords are configured, the default user is accepted with any password, as in Redis, and all other
   * users are refused.
   */
  admits(user: string, password: string): boolean {
    if (!this.guarded) return user === DEFAULT_USER;
    // Compare in constant time, so that timing reveals neither whether the user exists nor how much of the password is right.
    const right = timingSafeEqual(digestOf(password), this.#passwords.get(user) ?? UNKNOWN_USER_DIGEST);
    return right && this.#passwords.has(user);
  }

  enter({ remoteAddress, remotePort, localAddress, localPort }: Socket, line: ConnectionHandle): Session {
    const addresses = [`${remoteAddress}:${remotePort}`, `${localAddress}:${localPort}`] as const;
    const session = new Session(++this.#lastId, ...addresses, this.guarded ? undefined : DEFAULT_USER, line);
    this.sessions.add(session);
    this.traffic.connections++;
    return session;
  }

  leave(session: Session): void {
    this.sessions.delete(session);
    this.pubsub.drop(session);
  }

  /**
   * Runs the availability check; call it every `CHECK_INTERVAL_MS`. A node that is stalled or has lost its replica disconnects the clients
   * that would otherwise wait forever: subscribers, blocked clients and, as Redis Sentinel does in a failover, all clients that may have
   * been directed here as the master.
   */
  check(): void {
    const { availability, pubsub } = this;
    const awaited = this.backend.audience?.awaited;
    const wasStalled = availability.isStalled;
    availability.check(this.isSentinelMaster || pubsub.sessions.size > 0 || (awaited?.size ?? 0) > 0);
    const lostReplica = this.#hadReplica && !availability.hasReplica;
    this.#hadReplica = availability.hasReplica;
    // Without a replica that wakes them, blocked clients poll.
    if (awaited !== undefined) awaited.isFed = this.#hadReplica;
    if (!availability.isStalled) this.cluster?.refresh();
    if (!availability.isStalled && !lostReplica) return;
    pubsub.disconnectAll();
    // Subscribers are disconnected first, because they are missing messages. The other clients are only waiting, and get one more check.
    if (!wasStalled && !lostReplica) return;
    for (const { unblock, line } of this.sessions) if (unblock !== undefined || this.isSentinelMaster) line.end();
    this.isSentinelMaster = false;
  }

  /**
   * Evicts the oldest unauthenticated client to free a slot for a new one. Returns false if no such client has exceeded the grace period.
   */
  dismissStranger(): boolean {
    for (const session of this.sessions) {
      if (Date.now() - session.since < AUTH_GRACE_MS) return false;
      if (session.user !== undefined) continue;
      this.sessions.delete(session);
      session.line.cut();
      return true;
    }
    return false;
  }

  /** Returns the settings that CONFIG GET reports, under their Redis names. */
  parameters(): Readonly<Record<string, string>> {
    const { timeout, maxclients } = this.settings;
    const numbers = { timeout, maxclients, port: this.port, databases: DATABASE_COUNT, 'tcp-keepalive': KEEP_ALIVE_SECONDS };
    return {
      ...Object.fromEntries(Object.entries(numbers).map(([name, value]) => [name, String(value)])),
      ...{ maxmemory: '0', 'maxmemory-policy': 'noeviction', appendonly: 'yes', save: '', 'notify-keyspace-events': '' },
      'proto-max-bulk-len': String(MAX_VALUE_BYTES),
    };
  }

  /** Resets the statistics, for CONFIG RESETSTAT. */
  async forgetTraffic(): Promise<void> {
    this.traffic = new ClientStats(await this.#lookups());
  }

  /** Returns the local replica's counts of hits, misses and expired keys, or zeros if the query fails. */
  async #lookups(): Promise<LookupCounts> {
    const request = { command: STORE_COMMANDS.get('DEBUG')!, args: ['TALLY'] };
    const [told] = await this.backend.client.query([request], { consistency: 'local', deadline: 500 }).catch((): Reply[] => []);
    return Array.isArray(told) ? (told as unknown as LookupCounts) : [0, 0, 0];
  }

  async info(wanted: readonly string[]): Promise<string> {
    const { client, group } = this.backend;
    const command = STORE_COMMANDS.get('DEBUG')!;
    const requests = Array.from({ length: DATABASE_COUNT }, (_, database) => ({ command, args: ['KEYSPACE'], database }));
    const asked = client.query(requests, { consistency: 'local', deadline: 500 }).catch((): Reply[] => []);
    const [keyspaces, lookups] = await Promise.all([asked, this.#lookups()]);
    const traffic = { ...this.traffic.told(Date.now(), lookups), evicted_clients: this.crowd.turnedAway };
    const { port, startedAt, backend, settings } = this;
    const { protocol, audience } = backend;
    const blocked = Array.from(this.sessions).filter(({ unblock }) => unblock !== undefined).length;
    const [status, refusal, connections] = [backend.status(), backend.refusal(), this.sessions.size];
    return infoText(
      {
        status,
        protocol,
        group,
        refusal,
        serves: this.availability.whyNotServing === undefined,
        keyspaces,
        port,
        connections,
        blocked,
        awaited: audience?.awaited,
        traffic,
        settings,
        startedAt,
        now: Date.now(),
      },
      wanted,
    );
  }

  /**
   * Implements KEYS with paged scans, so that it does not block a large store. A store of a few thousand keys is read atomically. In a
   * larger one, keys that are added or removed during the scan may or may not be included.
   */
  async keys(pattern: string, database: number): Promise<Reply> {
    const command = this.asKnown(STORE_COMMANDS.get('SCAN')!)!;
    const found: Reply[] = [];
    let bytes = 0;
    for (let cursor = '0'; ; ) {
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
