import type { Reply } from '../store/reply.js';
import type { Request } from '../store/request-types.js';
import type { ServerReply } from './resp-encoder.js';

/** A client's command or transaction that the replicated store must execute. It is batched with adjacent pipelined commands if possible. */
export interface StoreTask {
  readonly access: 'write' | 'read' | 'local';
  readonly request: Request;
  readonly bytes: number;
  /** True if this task ends its batch: commands pipelined after it are sent to the store separately. */
  readonly alone?: boolean;
  /** Converts the store's reply into the reply for the client. */
  readonly finish?: (reply: Reply) => ServerReply | Promise<ServerReply>;
}
