import type { Logger, NodeIdentity } from '@synod/core';
import type { DropCounter, LoopbackCheck, TransportStatus } from '@synod/core/transport';
import type { OpenSockets } from './open-sockets.js';
import type { RefusalLog } from './refusal-log.js';
import type { SocketSettings } from './socket-factory.js';

/** State shared by the listeners and connections of a started transport. */
export interface ZmqContext extends SocketSettings {
  readonly identity: NodeIdentity;
  readonly sockets: OpenSockets;
  readonly tally: DropCounter;
  readonly refusals: RefusalLog;
  readonly logger: Logger;
  readonly loopbackCheck: LoopbackCheck;
  readonly report: (status: TransportStatus) => void;
}
