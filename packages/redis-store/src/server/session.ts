import type { Member } from './crowd.js';
import type { DoorReply, Protocol } from './resp.js';
import { Subscriptions } from './subscriptions.js';
import { TransactionState } from './transaction.js';

/** The user of whoever has not said who it is. */
export const DEFAULT_USER = 'default';

/** What others may do with a client's connection. */
export interface Line extends Member {
  /** Once the reply to the command under way is out. */
  end(): void;
  /** At once. */
  cut(): void;
  /** Tells the client something that it has not asked for. */
  push(reply: DoorReply): void;
}

/** What a node knows of one client. */
export class Session {
  readonly since = Date.now();
  readonly transaction = new TransactionState();
  readonly subscriptions = new Subscriptions();
  name = '';
  /** What CLIENT SETINFO told. */
  library = { name: '', version: '' };
  /** The number of the database that it has selected. */
  database = 0;
  protocol: Protocol = 2;
  /** Undefined until it has given a password, where one is required. */
  user: string | undefined;
  /** So many replies are left out: CLIENT REPLY. */
  silence = 0;
  /** Ends the command that waits, if one does, with this reply. */
  unblock: ((reply: DoorReply) => void) | undefined;
  /** The last command, and when it came. */
  command = 'NULL';
  activeAt = this.since;

  constructor(
    readonly id: number,
    /** `HOST:PORT` of the client, and of this end. */
    readonly address: string,
    readonly localAddress: string,
    private readonly firstUser: string | undefined,
    readonly line: Line,
  ) {
    this.user = firstUser;
  }

  /** As if it had just come in, except for its subscriptions (`PubSub.drop`). */
  reset(): void {
    this.transaction.close();
    this.name = '';
    this.database = 0;
    this.protocol = 2;
    this.silence = 0;
    this.user = this.firstUser;
  }

  /** A line of CLIENT LIST. */
  describe(now: number): string {
    const seconds = (from: number): number => Math.floor((now - from) / 1000);
    return `${Object.entries({
      id: this.id,
      addr: this.address,
      laddr: this.localAddress,
      name: this.name,
      age: seconds(this.since),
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
