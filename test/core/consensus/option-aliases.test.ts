import { describe, expect, test } from 'vitest';
import { withDefaults as multiPaxos } from '../../../packages/core/src/consensus/multi-paxos/options.js';
import { withDefaults as register } from '../../../packages/core/src/consensus/register/options.js';
import { withDefaults as synod } from '../../../packages/core/src/consensus/synod/options.js';
import { withDefaults as epaxos } from '../../../packages/epaxos/src/options.js';
import { withFastDefaults as fastPaxos } from '../../../packages/fast-paxos/src/log/options.js';
import { withDefaults as speculativePaxos } from '../../../packages/speculative-paxos/src/options.js';
import { normalizeOptions as zmq } from '../../../packages/transport-zmq/src/options.js';

describe('option aliases', () => {
  const range = { min: 500.5, max: 900 };
  const deprecatedRange = { least: 500.5, most: 900 };

  test.each([
    ['multiPaxos', multiPaxos({ election: range }), multiPaxos({ election: deprecatedRange }), { election: deprecatedRange }],
    ['register', register({ backoff: range }), register({ backoff: deprecatedRange }), { backoff: deprecatedRange }],
    [
      'synod',
      synod({ backoff: range, timeout: 7 }),
      synod({ backOff: deprecatedRange, patience: 7 }),
      { backOff: deprecatedRange, patience: 7 },
    ],
    ['epaxos', epaxos({ timeout: 7 }), epaxos({ patience: 7 }), { patience: 7 }],
    ['fastPaxos', fastPaxos({ timeout: 7 }), fastPaxos({ patience: 7 }), { patience: 7 }],
    [
      'speculativePaxos',
      speculativePaxos({ timeout: 7, cooldown: 8 }),
      speculativePaxos({ patience: 7, calm: 8 }),
      { patience: 7, calm: 8 },
    ],
    ['a ZeroMQ node', zmq({ bind: 'a:1', clientBind: 'a:2' }), zmq({ bind: 'a:1', door: 'a:2' }), { door: 'tcp://a:2' }],
    ['a ZeroMQ client', zmq({ servers: { a: 'a:2' } }), zmq({ doors: { a: 'a:2' } }), { doors: { a: 'tcp://a:2' } }],
  ])('%s takes the standard and the deprecated names', (_, standard, deprecated, effective) => {
    expect(standard).toMatchObject(effective);
    expect(deprecated).toEqual(standard);
  });

  test('both names of one option are refused', () => {
    expect(() => multiPaxos({ election: { min: 500, least: 600 } })).toThrow('election.least is the deprecated name of election.min');
  });

  test('an error names the option as it was given', () => {
    expect(() => synod({ backoff: { max: -1 } })).toThrow('backoff.max is -1');
    expect(() => synod({ backOff: { most: -1 } })).toThrow('backOff.most is -1');
  });
});
