import type { TlsOptions } from 'node:tls';

/** Where Redis clients find a node. */
export interface Place {
  readonly id: string;
  readonly host: string;
  readonly port: number;
}

/** Without a port, the one at which the node listens. */
export interface AnnouncedAddress {
  readonly host: string;
  readonly port?: number | undefined;
}

/** What the configuration says about the Redis port of every node. */
export interface DoorSettings {
  /** Passwords by user; `default` is who gives none. Without any, everybody may come in. */
  readonly users: Readonly<Record<string, string>>;
  /** With it the port speaks TLS alone. */
  readonly tls?: TlsOptions;
  /** Seconds after which a client that sends nothing is disconnected; 0 for never. */
  readonly timeout: number;
  /** Beyond so many a client is told so and disconnected. */
  readonly maxclients: number;
  /** What all clients of a node together may keep it from forgetting: commands that are not complete, and replies that they do not read. */
  readonly heldBytes?: number;
  /** Where Sentinel replies send clients of this node. By default, to the address and port at which they came in. */
  readonly announce?: AnnouncedAddress | undefined;
  /** Where the other nodes send them: `announce`, or the best guess without it. */
  readonly address?: AnnouncedAddress | undefined;
  /** The other nodes with a Redis port. */
  readonly others?: readonly Place[];
  /** Whether the node has a port for operators, at which the command "synod" asks. */
  readonly hasOperators?: boolean;
}

export const DEFAULT_SETTINGS: DoorSettings = { users: {}, timeout: 0, maxclients: 1_000 };

/** Seconds of silence after which the system asks whether a client is still there. One that is gone is found out a little later. */
export const KEEP_ALIVE = 300;
