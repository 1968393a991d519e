import type { EvictableClient } from './client-memory-limit.js';
import { ClientSubscriptions } from './client-subscriptions.js';
import type { Protocol, ServerReply } from './resp-encoder.js';
import { TransactionState } from './transaction-state.js';

/** The user name of a client that has not given one. */
export const DEFAULT_USER = 'default';

export interface ConnectionHandle extends EvictableClient {
  /** Closes the connection once the reply to the command in flight is sent. */
  end(): void;
  /** Closes the connection immediately. */
  destroy(): void;
  /** Sends an unsolicited message to the client. */
  push(reply: ServerReply): void;
}

/** The state of one client connection: user, database, protocol version, transaction and subscriptions. */
export class Session {
  readonly connectedAt = Date.now();
  readonly transaction = new TransactionState();
  readonly subscriptions = new ClientSubscriptions();
  name = '';
  /** The client library, as set by CLIENT SETINFO. */
  library = { name: '', version: '' };
  database = 0;
  protocol: Protocol = 2;
  /** The authenticated user; undefined until the client has sent a required password. */
  user: string | undefined;
  /** Number of upcoming replies to suppress, as set by CLIENT REPLY. */
  suppressedReplies = 0;
  /** Ends the blocked command with the given reply; undefined if the client is not blocked. */
  unblock: ((reply: ServerReply) => void) | undefined;
  command = 'NULL';
  /** The time of the client's last command. */
  activeAt = this.connectedAt;

  constructor(
    readonly id: number,
    /** `HOST:PORT` of the client's end of the connection. */
    readonly address: string,
    /** `HOST:PORT` of the server's end of the connection. */
    readonly localAddress: string,
    private readonly initialUser: string | undefined,
    readonly connection: ConnectionHandle,
  ) {
    this.user = initialUser;
  }

  /** Resets the session to the state of a new connection, except for its subscriptions (see `PubSub.unsubscribeAll`). */
  reset(): void {
    this.transaction.close();
    this.name = '';
    this.database = 0;
    this.protocol = 2;
    this.suppressedReplies = 0;
    this.user = this.initialUser;
  }

  /** Returns this client's line in CLIENT LIST. */
  describe(now: number): string {
    const seconds = (from: number): number => Math.floor((now - from) / 1000);
    return `${Object.entries({
      id: this.id,
      addr: this.address,
      laddr: this.localAddress,
      name: this.name,
      age: seconds(this.connectedAt),
      idle: seconds(this.activeAt),
      flags: this.transaction.open ? 'x' : this.unblock !== undefined ? 'b' : this.subscriptions.size > 0 ? 'P' : 'N',
      db: this.database,
      sub: this.subscriptions.channels.size,
      psub: this.subscriptions.patterns.size,
      multi: this.transaction.length,
      cmd: this.command.toLowerCase(),
      user: this.user ?? DEFAULT_USER,
      'lib-name': this.library.name,
      'lib-ver': this.library.version,
      resp: this.protocol,
    })
      .map(([key, value]) => `${key}=${value}`)
      .join(' ')}\n`;
  }
}
