import { describe, it } from 'node:test';
import { transportSuite } from 'synod/core/testing';
import { redisTransports } from './redis-transports.ts';

transportSuite({ describe, it: (name, body, timeout) => it(name, { timeout }, body) }, redisTransports);
