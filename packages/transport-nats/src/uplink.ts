import { type Logger, SynodError } from '@synod/core';
import type { TransportStatus } from '@synod/core/transport';
import type { LinkContext, NodeConnection } from './node-connection.js';
import type { ServerPolicy } from './server-policy.js';

/**
 * Obtains the transport's NATS connection and keeps it connected. One implementation opens its own connection, and the other uses the
 * application's.
 */
export interface Uplink {
  /** The node's subscriptions and publishing on the current connection; undefined while there is no connection. */
  readonly link: NodeConnection | undefined;
  /** Resolves when frames can be received, or the transport stops. */
  start(): Promise<void>;
  /** Subscribes to broadcasts, also across reconnects. Call it at most once, after `start`. Resolves after the first attempt. */
  subscribeToBroadcasts(): Promise<void>;
  /** Stops using NATS, and resolves once everything that the transport opened is closed. */
  stop(): Promise<void>;
}

/** What the transport provides to the `Uplink` that maintains its NATS connection. */
export interface UplinkContext extends LinkContext {
  readonly policy: ServerPolicy;
  readonly self: string;
  readonly isClient: boolean;
  readonly logger: Logger;
  reportStatus(status: TransportStatus): void;
  /** Returns the other members if none of them answers, and otherwise an empty list. */
  isolatedFrom(): readonly string[];
  /** Reports that the transport can never receive again. */
  fail(error: SynodError): void;
}

/** Creates the startup error for a node id that is already in use. */
export const duplicateNodeError = (self: string, link: NodeConnection): SynodError =>
  new SynodError(
    'DUPLICATE_NODE',
    `a node ${JSON.stringify(self)} is already connected to the NATS server ${link.connection.getServer()}. Stop it first, or choose another id`,
  );

/** Logs an error if another node with this id started while this one was disconnected, since it is too late to stop it from starting. */
export const warnOfDuplicate = ({ self, logger, tally }: UplinkContext, link: NodeConnection): void => {
  link.isIdTaken().then(
    (taken) => {
      if (!taken) return;
      tally.refused(`another node ${self}: both use the same id`);
      logger.error(`transport-nats: ${duplicateNodeError(self, link).message}`);
    },
    // Ignore a failed check for a duplicate node id: the connection was lost again, and the next connection repeats the check.
    () => {},
  );
};

export const listeningStatus = (link: NodeConnection): TransportStatus => ({
  status: 'listening',
  at: `nats://${link.connection.getServer()}`,
});
