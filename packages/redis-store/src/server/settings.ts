import type { TlsOptions } from 'node:tls';

export interface ClientAddress {
  readonly id: string;
  readonly host: string;
  readonly port: number;
}

/** An address that a node announces to clients. `port` defaults to the port that the node listens on. */
export interface AnnouncedAddress {
  readonly host: string;
  readonly port?: number | undefined;
}

export interface ServerSettings {
  /** Passwords by user name; `default` applies to clients that give no name. If empty, no authentication is required. */
  readonly users: Readonly<Record<string, string>>;
  /** A second password of the user `default`, during a rotation. */
  readonly alternatePassword?: string;
  /** If set, the port accepts only TLS connections. `current` is called for each, and returns a new object when the certificate changes. */
  readonly tls?: { current(): TlsOptions };
  /** True to listen beyond loopback even without a password or client certificates. */
  readonly isInsecure?: boolean;
  /** Seconds after which a client that sends nothing is disconnected; 0 for never. */
  readonly timeout: number;
  /** Max number of clients. Further clients get an error and are disconnected. */
  readonly maxclients: number;
  /** Max bytes that a node buffers for all clients together, in incomplete commands and unread replies. */
  readonly heldBytes?: number;
  /** The address that this node's Sentinel replies give for it. Defaults to the address and port that the client connected to. */
  readonly announce?: AnnouncedAddress | undefined;
  /**
   * The Redis address under which the other nodes list this node in their SENTINEL replies: the configured `announce` address, or else one
   * derived from the node's own addresses.
   */
  readonly address?: AnnouncedAddress | undefined;
  /** The other nodes with a Redis port. */
  readonly others?: readonly ClientAddress[];
  /** True if the node has an admin HTTP port, which the `synod` command-line tool connects to. */
  readonly hasOperators?: boolean;
}

export const DEFAULT_SETTINGS: ServerSettings = { users: {}, timeout: 0, maxclients: 1_000 };

/** TCP keepalive: idle time in seconds before the OS probes a client. A dead client is detected shortly afterwards. */
export const KEEP_ALIVE_SECONDS = 300;
