import type { Reply } from '../store/reply.js';
import type { Request } from '../store/request-types.js';
import type { ServerReply } from './resp-encoder.js';

/** A client's command or transaction that the replicated store must execute. It is batched with adjacent pipelined commands if possible. */
export interface StoreTask {
  readonly access: 'write' | 'read' | 'local';
  readonly request: Request;
  readonly bytes: number;
  /** The number of the client's commands, if the request is a transaction. */
  readonly commands?: number;
  /** True if this task ends its batch: commands pipelined after it are sent to the store separately. */
  readonly alone?: boolean;
  /** Converts the store's reply into the reply for the client. */
  readonly finish?: (reply: Reply) => ServerReply | Promise<ServerReply>;
}

/** Returns the number of commands that a task has executed. A transaction has no array of replies if it was aborted. */
export const executedCommandsOf = ({ commands }: StoreTask, reply: Reply): number =>
  commands === undefined ? 1 : Array.isArray(reply) ? commands : 0;
