import { describe, it } from 'node:test';
import { transportSuite } from 'synod/core/testing';
import { webSocketTransports } from './web-socket-transports.ts';

transportSuite({ describe, it: (name, body, timeout) => it(name, { timeout }, body) }, webSocketTransports);
