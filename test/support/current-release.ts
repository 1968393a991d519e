import { msgpack } from '@synod/core';
import { encodeCommands } from '../../packages/core/src/replication/log/batch-encoding.js';
import { Replica } from '../../packages/core/src/replication/replica.js';
import type { Release } from './replica-driver.js';

export const CURRENT: Release = { Replica, msgpack, encodeCommands };
