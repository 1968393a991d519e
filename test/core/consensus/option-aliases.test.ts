import {
  backupCopy,
  colocated,
  group,
  memoryStorage,
  multiPaxos as multiPaxosProtocol,
  replicated,
  restoreNode,
  state,
  stateMachine,
} from '@synod/core';
import { listWorkload } from '@synod/core/simulation';
import { describe, expect, test } from 'vitest';
import { withDefaults as multiPaxos } from '../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import { withDefaults as register } from '../../../packages/core/src/consensus/register/options.js';
import { withDefaults as synod } from '../../../packages/core/src/consensus/synod/options.js';
import { SimulatedCluster } from '../../../packages/core/src/simulation/simulated-cluster.js';
import { chainOf } from '../../../packages/core/src/wiring/group.js';
import { withDefaults as epaxos } from '../../../packages/epaxos/src/options.js';
import { withFastDefaults as fastPaxos } from '../../../packages/fast-paxos/src/log/options.js';
import { withDefaults as speculativePaxos } from '../../../packages/speculative-paxos/src/options.js';
import { normalizeOptions as zmq } from '../../../packages/transport-zmq/src/options.js';
import { plainList } from '../../simulation/plain-list.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';
import { Bench } from '../actor/harness.js';

const ALONE = { self: 'a', cluster: colocated(['a']) };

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

describe('the activation of a later version', () => {
  const next = (option: object) =>
    replicated({ version: 2, before: replicated({ initial: {}, commands: {} }), migrate: () => ({}), commands: {}, ...option });

  test.each([
    [{}, false],
    [{ activation: 'automatic' }, false],
    [{ activation: 'manual' }, true],
  ])('with %o, is manual: %s', (option, waits) => {
    expect(chainOf(next(option).machine)?.at(-1)?.waits).toBe(waits);
  });

  test('is refused if it is unknown', () => {
    expect(() => next({ activation: 'by call' })).toThrow('activation is "by call"');
    const misspelled = {
      version: 3,
      before: stateMachine<unknown, unknown, unknown, unknown>(() => expect.unreachable()),
      migrate: () => {},
      activate: 'manual',
    };
    expect(() => stateMachine(() => expect.unreachable(), misspelled)).toThrow('a version has no option "activate"');
  });
});

test('restoreNode reports progress to onProgress and to its deprecated name', async () => {
  const empty = group('empty', multiPaxosProtocol(), state({ initial: {}, apply: () => 0, read: () => 0 }));
  const cluster = new VirtualCluster({ topology: ALONE.cluster, parts: [empty] }).startAll().autoAdvance();
  const chunks: Uint8Array[] = [];
  for await (const chunk of cluster.node('a').backup()) chunks.push(chunk.slice());
  const backup = backupCopy('backup', () => chunks);
  for (const name of ['onProgress', 'tell']) {
    const steps: object[] = [];
    await restoreNode({ ...ALONE, name: 'second', [name]: (step: object) => steps.push(step) }, [backup], memoryStorage(), empty);
    expect(steps).toEqual(expect.arrayContaining([{ reading: 'backup' }, { writing: 'empty/acceptor' }]));
  }
});

test.each(['maxDrift', 'mostDrift'])('a simulation takes the drift limit as %s', (name) => {
  const { world } = new SimulatedCluster({ ...plainList(ALONE.cluster), workload: listWorkload(), seed: 1, [name]: 7 });
  expect(world.options.mostDrift).toBe(7);
});

test("an actor's context has lastHeartbeat under its deprecated name too", () => {
  const bench = new Bench();
  const found: unknown[] = [];
  const actor = bench.add('one', (_text, _effects, { lastHeartbeat, pulseOf }) => found.push(lastHeartbeat, pulseOf));
  bench.start();
  bench.deliver(actor, 'anything');
  bench.run();
  expect(found).toEqual([expect.any(Function), found[0]]);
});
