import type { Databases } from '../../../packages/redis-store/src/store/databases.js';
import type { Replica } from '../support/store.js';

/** Returns the current state of a replica, which its state machine does not expose. */
export const databasesOf = ({ machine }: Replica): Databases => Reflect.get(machine, 'databases');
