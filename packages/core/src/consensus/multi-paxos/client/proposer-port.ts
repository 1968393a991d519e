import type { ClientPort } from '../../../wiring/protocol.js';
import type { ParkReads } from '../messages/watches.js';
import type { FromClient, ReadChanges, ReadStateFragment } from '../messages.js';

/** The services that the client needs from its node, such as a clock and a way to send requests to the local proposer. */
export interface ProposerPort
  extends Pick<ClientPort, 'now' | 'soon' | 'logs' | 'obstacle' | 'failure' | 'meter' | 'replicas' | 'callMemory'> {
  send(message: FromClient | ReadStateFragment | ReadChanges | ParkReads): void;
}
