import { group, type Logger, multiPaxos, service, state } from '@synod/core';
import { expect, test } from 'vitest';
import { eventText } from '../../../packages/redis-store/src/operator/event-text.js';
import { NodeLog } from '../../../packages/redis-store/src/operator/node-log.js';
import type { StoreEvent } from '../../../packages/redis-store/src/operator/store-event.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

const counter = group('kv', multiPaxos(), state({ initial: { n: 3 }, apply: (value) => ++value.n, read: (value) => value.n }));

/** Starts three nodes, and returns the log of node a. */
const start = async () => {
  const events: StoreEvent[] = [];
  const log = new NodeLog((event) => events.push(event));
  let logger!: Logger;
  const probe = service((_, nodeLogger) => {
    logger = nodeLogger;
    return { start: async () => {}, stop: async () => {} };
  });
  const cluster = new VirtualCluster({ parts: [counter] }).startAll(['b', 'c']);
  await cluster.settle(cluster.startAsync('a', { parts: [counter, probe, ...log.parts] }));
  cluster.run(5000);
  events.length = 0;
  return { cluster, log, logger, events, lines: () => events.map((event) => eventText(event, 'a')) };
};

test('an outage and its end are each printed once', async () => {
  const { cluster, log, lines } = await start();
  log.endStartup();
  cluster.crash('b', 'c').runUntil(() => lines().some((line) => line.includes('unavailable')));
  cluster.startAll(['b', 'c']).run(10_000);
  expect(lines().filter((line) => line.includes('available'))).toEqual([
    expect.stringMatching(/^has been unavailable for at least \d+ s: /),
    expect.stringMatching(/^is available again, \d+ s after/),
  ]);
});

test('log lines without an event are printed with their level and details', async () => {
  const { log, logger, events, lines } = await start();
  log.endStartup();
  logger.debug('sent a frame');
  logger.info('wrote a trace');
  logger.warn('memory is nearly full');
  logger.error('receiving failed', { error: new RangeError('too long') });
  expect(lines()).toEqual([
    'reports: wrote a trace',
    'warns: memory is nearly full',
    'reports an error: receiving failed {"error":"RangeError: too long"}',
  ]);
  expect(events[1]).toEqual({ event: 'log', level: 'warn', reason: 'memory is nearly full' });
});

test('during startup, a warning is a reason for waiting, and lines that the store words itself are omitted', async () => {
  const { logger, events } = await start();
  logger.warn('transport-nats: waiting for a server');
  logger.error('node a failed', { code: 'NODE_FAILED' });
  logger.error('the initial roles differ');
  expect(events).toEqual([
    { event: 'waiting', reason: 'waiting for a server' },
    { event: 'log', level: 'error', reason: 'the initial roles differ' },
  ]);
});
