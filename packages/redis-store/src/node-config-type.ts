import type { ListenAddress } from '@synod/run/internal/settings';
import type { AnnouncedAddress } from './server/settings.js';

export interface NodeConfig {
  readonly id: string;
  /** The address at which peers reach the node, and over TCP client nodes too. Unused with NATS, whose servers do the routing. */
  readonly address?: string | undefined;
  /** The address to bind, if it differs from `address`. */
  readonly listen?: string | undefined;
  /** The address on which the node listens for Redis clients, if it serves any. */
  readonly redis?: ListenAddress | undefined;
  /** The address at which Redis clients reach the node, if it differs from `redis`. */
  readonly announce?: AnnouncedAddress | undefined;
  /** The address on which the node listens for client nodes over ZeroMQ, if it serves any. */
  readonly client?: string | undefined;
  /** The address of the node's admin HTTP port, if it has one. */
  readonly operator?: ListenAddress | undefined;
  readonly roles?: readonly string[] | undefined;
}
