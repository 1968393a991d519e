import { createHash, randomInt, timingSafeEqual } from 'node:crypto';
import type { Socket } from 'node:net';
import type { StoreCommand } from '../store/command.js';
import { STORE_COMMANDS } from '../store/commands.js';
import { NEW, TYPES_FORMAT } from '../store/format.js';
import { DATABASES, MAX_VALUE_BYTES } from '../store/limits.js';
import { Failure, type Reply, replyWeight } from '../store/reply.js';
import { Availability } from './availability.js';
import type { Backend } from './backend.js';
import { listLocalClients } from './client-commands.js';
import { Crowd } from './crowd.js';
import { infoText } from './info.js';
import { LIMITS } from './limits.js';
import { LogFormat } from './log-format.js';
import { LogTime } from './log-time.js';
import { ClusterView } from './peers/cluster-view.js';
import { DEFAULT_USER, type Line, Session } from './session.js';
import { type DoorSettings, KEEP_ALIVE } from './settings.js';
import { PubSub } from './subscriptions.js';
import { type Lookups, Traffic } from './traffic.js';

/** ms in which a client gives its password. */
const PATIENCE = 1_000;

const digestOf = (password: string): Buffer => createHash('sha256').update(password, 'latin1').digest();
const NOBODY = digestOf('');

/** What all connections of a node share. */
export class Door {
  readonly sessions = new Set<Session>();
  readonly crowd: Crowd;
  readonly logTime: LogTime;
  readonly availability: Availability;
  /** Undefined if the store has no log. */
  readonly cluster: ClusterView | undefined;
  readonly pubsub: PubSub;
  readonly startedAt = Date.now();
  traffic = new Traffic();
  port = 0;
  /** This node has named itself to a Sentinel client since it last disconnected all clients. */
  isSentinelMaster = false;
  #hadReplica = false;
  #lastId = 0;
  readonly #passwords: ReadonlyMap<string, Buffer>;
  readonly logFormat: LogFormat;

  constructor(
    readonly backend: Backend,
    readonly settings: DoorSettings,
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
    this.crowd = new Crowd(() => Array.from(this.sessions, ({ line }) => line), settings.heldBytes);
    // What comes in is latin1 of the bytes that the client sent: UTF-8.
    const latin1 = (text: string): string => Buffer.from(text).toString('latin1');
    this.#passwords = new Map(Object.entries(settings.users).map(([user, password]) => [latin1(user), digestOf(latin1(password))]));
  }

  /** Whether every replica knows the commands that came after the first format of the log; then they do for good. */
  get takesNewCommands(): boolean {
    return this.logFormat.current >= NEW;
  }

  /**
   * The command as every replica executes it in the same way; undefined if some may not know it. Without a log nobody could say when the last old node
   * is gone, so there all stays as it was.
   */
  asKnown(command: StoreCommand): StoreCommand | undefined {
    return this.logFormat.versionOf(command);
  }

  /** Whether a password is required. */
  get guarded(): boolean {
    return this.#passwords.size > 0;
  }

  /** Without passwords the default user comes in with any, as in Redis, and nobody else does. */
  admits(user: string, password: string): boolean {
    if (!this.guarded) return user === DEFAULT_USER;
    // As long for a user that is not there, and for any part of the password that is right.
    const right = timingSafeEqual(digestOf(password), this.#passwords.get(user) ?? NOBODY);
    return right && this.#passwords.has(user);
  }

  enter({ remoteAddress, remotePort, localAddress, localPort }: Socket, line: Line): Session {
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
   * Call it every `CHECK_INTERVAL_MS`. A node that is stalled or has lost its replica disconnects the clients that would otherwise wait forever: subscribers, blocked
   * clients and, as Redis Sentinel does in a failover, all that may have been sent here as to the master.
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
    // Subscribers go first, because they are missing messages. The others only wait, and get one more check.
    if (!wasStalled && !lostReplica) return;
    for (const { unblock, line } of this.sessions) if (unblock !== undefined || this.isSentinelMaster) line.end();
    this.isSentinelMaster = false;
  }

  /** Whoever has waited longest to give a password makes room for another client. False if nobody has for as long as that takes. */
  dismissStranger(): boolean {
    for (const session of this.sessions) {
      if (Date.now() - session.since < PATIENCE) return false;
      if (session.user !== undefined) continue;
      this.sessions.delete(session);
      session.line.cut();
      return true;
    }
    return false;
  }

  /** What CONFIG GET tells: settings of Redis, by the names that it has for them. */
  parameters(): Readonly<Record<string, string>> {
    const { timeout, maxclients } = this.settings;
    const numbers = { timeout, maxclients, port: this.port, databases: DATABASES, 'tcp-keepalive': KEEP_ALIVE };
    return {
      ...Object.fromEntries(Object.entries(numbers).map(([name, value]) => [name, String(value)])),
      ...{ maxmemory: '0', 'maxmemory-policy': 'noeviction', appendonly: 'yes', save: '', 'notify-keyspace-events': '' },
      'proto-max-bulk-len': String(MAX_VALUE_BYTES),
    };
  }

  /** CONFIG RESETSTAT: counts anew. */
  async forgetTraffic(): Promise<void> {
    this.traffic = new Traffic(await this.#lookups());
  }

  /** Of this replica, if it can be asked. */
  async #lookups(): Promise<Lookups> {
    const request = { command: STORE_COMMANDS.get('DEBUG')!, args: ['TALLY'] };
    const [told] = await this.backend.client.query([request], { consistency: 'local', deadline: 500 }).catch((): Reply[] => []);
    return Array.isArray(told) ? (told as unknown as Lookups) : [0, 0, 0];
  }

  async info(wanted: readonly string[]): Promise<string> {
    const { client, group } = this.backend;
    const command = STORE_COMMANDS.get('DEBUG')!;
    const requests = Array.from({ length: DATABASES }, (_, database) => ({ command, args: ['KEYSPACE'], database }));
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
   * Every key that matches, page by page, so that a large store is not held up. A store of a few thousand keys is read in one
   * instant; in a larger one, keys that come and go meanwhile may be in or not.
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
      if (bytes > LIMITS.keysBytes) return new Failure(`ERR KEYS would answer more than ${LIMITS.keysBytes} bytes: use SCAN`);
      cursor = next;
      if (cursor === '0') return found;
    }
  }
}
