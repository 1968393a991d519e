import { colocated, createNode, MemoryNetwork, memoryStorage, memoryTransport, TRACING, type Tracing, tracing } from '@synod/core';
import type { TracedEvent } from '@synod/core/tracing';
import { TRANSPORT } from '@synod/core/transport';
import { EMPTY, filter, NEVER, Subject } from 'rxjs';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { isMessageEvent, Tracer } from '../../../../packages/core/src/actor/tracer.js';
import { counters } from '../../../support/counters.js';
import { follow } from '../../../support/follow.js';
import { part } from '../../../support/part.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

const TRACER_METHODS = ['protocolEvent', 'send', 'deliver', 'drop', 'dropFrame', 'persist', 'durable'] as const;

/** Executes one command on three nodes, and returns their trace. */
const traced = (level: Tracing) => {
  const cluster = new VirtualCluster({ parts: [counters, tracing(level)] });
  const events: TracedEvent[] = [];
  for (const self of ['a', 'b', 'c']) cluster.start(self).trace$.subscribe((event) => events.push(event));
  cluster.run(2000);
  const leader = cluster.leader();
  events.length = 0;
  const answer = follow(cluster.node(leader).of(counters).submit$({ add: 2 }));
  cluster.run(100);
  expect(answer.value).toBe(2);
  return { cluster, events, leader };
};

describe('tracing that is off', () => {
  afterEach(() => {
    vi.restoreAllMocks();
  });

  test('never calls the tracer', () => {
    const built = TRACER_METHODS.map((method) =>
      vi.spyOn(Tracer.prototype, method).mockImplementation(() => {
        throw new Error(`${method} was called although tracing is off`);
      }),
    );
    const { cluster } = traced('off');
    expect(built.every((spy) => spy.mock.calls.length === 0)).toBe(true);
    expect(cluster.running).toEqual(['a', 'b', 'c']);
  });

  test('is the default', () => {
    const cluster = new VirtualCluster({ topology: colocated(['a']), parts: [counters] });
    const node = cluster.create('a');
    const events: TracedEvent[] = [];
    node.trace$.subscribe((event) => events.push(event));
    follow(node.start$());
    cluster.run(2000);
    expect(node.status().groups.counters?.leader).toBe('a');
    expect(events).toEqual([]);
  });
});

describe('tracing of rules', () => {
  test('records which nodes voted and chose, with their time', () => {
    const { events, leader } = traced('rules');
    expect(events.some(isMessageEvent)).toBe(false);
    expect(events.filter(({ event }) => event === 'vote').map(({ node, group, role }) => `${node} ${group} ${role}`)).toEqual(
      expect.arrayContaining(['a', 'b', 'c'].map((node) => `${node} counters acceptor`)),
    );
    expect(events.filter(({ event }) => event === 'choose').every(({ node, role }) => node === leader && role === 'leader')).toBe(true);
    for (const { at } of events) expect(at).toBeGreaterThanOrEqual(2000);
  });
});

describe('tracing of messages', () => {
  test('records each message at both ends, and each record until it is durable', () => {
    const { events, leader } = traced('messages');
    const kinds = (name: string, role: string) =>
      events.filter(({ event, role: at }) => event === name && at === role).map(({ message }) => (message as { kind: string }).kind);
    expect(kinds('send', 'leader')).toContain('accept');
    expect(kinds('deliver', 'acceptor')).toContain('accept');
    expect(kinds('send', 'acceptor')).toContain('accepted');
    expect(kinds('deliver', 'client')).toContain('settled');
    const votes = events.filter(({ event, role }) => event === 'persist' && role === 'acceptor');
    expect(new Set(votes.map(({ node }) => node))).toEqual(new Set(['a', 'b', 'c']));
    // An acceptor replies only after its vote is durable.
    for (const node of ['a', 'b', 'c']) {
      const own = events.filter((event) => event.node === node);
      const answer = own.findIndex(({ event, role, message }) => event === 'send' && role === 'acceptor' && isKind(message, 'accepted'));
      const { awaited } = own[answer] as unknown as { awaited: number };
      const durable = own.findIndex(({ event, below }) => event === 'durable' && below === awaited);
      expect(durable, `${node}, with ${leader} leading`).toBeGreaterThanOrEqual(0);
      expect(durable).toBeLessThan(answer);
    }
  });

  test('records a frame that the node cannot decode', () => {
    const inbound$ = new Subject<Uint8Array>();
    const cluster = new VirtualCluster({ topology: colocated(['a']) });
    const transport = part(({ bind }) => {
      bind(TRANSPORT).toConstantValue({
        inbound$,
        status$: NEVER,
        capabilities: { maxFrameBytes: 1 << 24 },
        start: () => EMPTY,
        send: () => true,
        stop: () => EMPTY,
        unwrap: () => undefined,
      });
    });
    const node = cluster.create('a', { parts: [counters, transport, tracing('messages')] });
    const dropped: TracedEvent[] = [];
    node.trace$.pipe(filter(({ event }) => event === 'drop')).subscribe((event) => dropped.push(event));
    follow(node.start$());
    cluster.run(10);
    inbound$.next(Uint8Array.of(1, 2, 3));
    expect(dropped).toEqual([{ at: 10, node: 'a', event: 'drop', reason: 'malformed: not a frame of this protocol' }]);
  });

  test('records messages that the transport refused', () => {
    const cluster = new VirtualCluster({ parts: [counters, tracing('messages')] });
    const events: TracedEvent[] = [];
    cluster.start('a').trace$.subscribe((event) => events.push(event));
    cluster.run(2000);
    const dropped = events.filter(({ event }) => event === 'drop');
    expect(dropped.length).toBeGreaterThan(0);
    for (const { node, to, reason, message } of dropped) {
      expect([node, reason]).toEqual(['a', 'the transport did not take it']);
      expect(['b', 'c']).toContain((to as { node: string }).node);
      expect(message).toHaveProperty('kind');
    }
  });

  test('refuses an unknown level, and lists the valid ones', () => {
    const wrong = part(({ bind }) => {
      bind(TRACING).toConstantValue('everything' as Tracing);
    });

    expect(() =>
      createNode({ self: 'a', cluster: colocated(['a']) }, wrong, memoryTransport(new MemoryNetwork()), memoryStorage(), counters),
    ).toThrow(expect.objectContaining({ code: 'BAD_TRACING', message: expect.stringContaining('"off", "samples", "rules", "messages"') }));
  });
});

const isKind = (message: unknown, kind: string): boolean => (message as { kind?: string } | undefined)?.kind === kind;
