export { KeyValueMachine } from './store/key-value-machine.js';
export { Failure, type Reply, Status } from './store/reply.js';
export type { Call, Request, Requests } from './store/request-types.js';

// ── Internal: only Synod's own packages and tests need these.

/** @internal */
export { STORE_COMMANDS } from './store/commands.js';

// ── Deprecated.

import './deprecated.js';
