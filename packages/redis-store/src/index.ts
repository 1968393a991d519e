export { STORE_COMMANDS } from './store/commands.js';
export { KeyValueMachine } from './store/key-value-machine.js';
export { Failure, type Reply, Status, TypedReply } from './store/reply.js';
export type { Call, Request, Requests } from './store/request-types.js';
