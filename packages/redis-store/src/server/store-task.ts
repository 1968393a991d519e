import type { Reply } from '../store/reply.js';
import type { Request } from '../store/request-types.js';
import type { ServerReply } from './resp.js';

/** A task that is sent to the store, batched with adjacent tasks if possible. */
export interface StoreTask {
  readonly access: 'write' | 'read' | 'local';
  readonly request: Request;
  readonly bytes: number;
  /** True if no later task may join this task's batch. */
  readonly alone?: boolean;
  /** Converts the store's reply into the reply for the client. */
  readonly finish?: (reply: Reply) => ServerReply | Promise<ServerReply>;
}
