import { BlockedClients } from './blocked-clients.js';

/** A listener that receives published messages in log order. */
export type MessageListener = (channel: string, message: string) => void;

/** The blocked clients and pub/sub listeners that the local replica notifies. They are not part of the replicated state. */
export class LocalListeners {
  readonly awaited = new BlockedClients();
  readonly receiverRoles = new Set<MessageListener>();
  /** Returns true if a client is connected to this node. It may block, subscribe, or publish, which counts subscribers in this replica. */
  hasClients = (): boolean => false;
}
