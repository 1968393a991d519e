import { ConfigurationError, MemoryNetwork, StoppedError } from '@synod/core';
import { VirtualScheduler } from '@synod/core/simulation';
import type { TransportStatus } from '@synod/core/transport';
import { describe, expect, test } from 'vitest';
import { monotonicScheduler } from '../../../packages/core/src/actor/monotonic-scheduler.js';
import { MemoryTransport } from '../../../packages/core/src/transport/memory-transport.js';

const joined = (...nodes: string[]) => {
  const scheduler = new VirtualScheduler();
  const network = new MemoryNetwork();
  const transports = nodes.map((node) => {
    const transport = new MemoryTransport(node, network, scheduler);
    const received: number[] = [];
    transport.inbound$.subscribe(([first]) => received.push(first as number));
    transport.start();
    return { transport, received };
  });
  return { scheduler, network, transports };
};

describe('the memory transport', () => {
  test('delivers frames in order and asynchronously', () => {
    const { scheduler, transports } = joined('a', 'b');
    const [a, b] = transports as [(typeof transports)[0], (typeof transports)[0]];
    for (const byte of [1, 2, 3]) expect(a.transport.send('b', Uint8Array.of(byte))).toBe(true);
    expect(b.received).toEqual([]);
    scheduler.flush();
    expect(b.received).toEqual([1, 2, 3]);
    expect(a.received).toEqual([]);
  });

  test('drops frames that are for an unknown node or itself, too large, or sent before start or after stop', () => {
    const { scheduler, network, transports } = joined('a', 'b');
    const [a, b] = transports as [(typeof transports)[0], (typeof transports)[0]];
    const fresh = new MemoryTransport('c', network, scheduler);
    expect(fresh.send('a', Uint8Array.of(1))).toBe(false);
    expect(a.transport.send('nobody', Uint8Array.of(1))).toBe(false);
    expect(a.transport.send('a', Uint8Array.of(1))).toBe(false);
    expect(a.transport.send('b', new Uint8Array(a.transport.capabilities.maxFrameBytes + 1))).toBe(false);
    a.transport.send('b', Uint8Array.of(9));
    b.transport.stop();
    scheduler.flush();
    expect(b.received).toEqual([]);
    expect(a.transport.send('b', Uint8Array.of(1))).toBe(false);
    expect(b.transport.send('a', Uint8Array.of(1))).toBe(false);
  });

  test('bounds the number of frames in the queue of a node', () => {
    const { transports } = joined('a', 'b');
    const [a] = transports as [(typeof transports)[0]];
    const frame = Uint8Array.of(1);
    let taken = 0;
    while (taken < 100_000 && a.transport.send('b', frame)) taken++;
    expect(taken).toBe(65_536);
  });

  test('bounds the bytes in the queue of a node, and accepts more after delivery', () => {
    const { scheduler, transports } = joined('a', 'b');
    const [a] = transports as [(typeof transports)[0]];
    const sendMany = (): number => {
      let taken = 0;
      while (taken < 100 && a.transport.send('b', new Uint8Array(1024 * 1024))) taken++;
      return taken;
    };
    expect(sendMany()).toBe(64);
    scheduler.flush();
    expect(sendMany()).toBe(64);
  });

  test('does not starve the event loop during an endless exchange, and keeps the order', () => {
    const network = new MemoryNetwork();
    const [a, b] = ['a', 'b'].map((node) => new MemoryTransport(node, network, monotonicScheduler)) as [MemoryTransport, MemoryTransport];
    const over = performance.now() + 20_000;
    const received: number[] = [];
    return new Promise<void>((done) => {
      let turns = 0;
      const again = (): void => {
        if (++turns < 3) setImmediate(again);
      };
      setTimeout(again, 0);
      let sent = 0;
      const ask = (): void => {
        for (let i = 0; i < 3; i++) a.send('b', new Uint8Array(Float64Array.of(sent++).buffer));
      };
      b.inbound$.subscribe((frame) => {
        received.push(new Float64Array(frame.buffer)[0] as number);
        if (received.length % 3 === 0) b.send('a', frame);
      });
      a.inbound$.subscribe(() => {
        if (turns < 3 && performance.now() < over) return ask();
        a.stop();
        b.stop();
        expect(turns).toBe(3);
        expect(received).toEqual(received.map((_, i) => i));
        done();
      });
      a.start();
      b.start();
      ask();
    });
  });

  test('refuses a second node of the same name until the first has stopped', () => {
    const { network, scheduler, transports } = joined('a');
    const second = new MemoryTransport('a', network, scheduler);
    expect(() => second.start()).toThrow(ConfigurationError);
    second.stop();
    expect(network.find('a')).toBe(transports[0]?.transport);
    transports[0]?.transport.stop();
    const third = new MemoryTransport('a', network, scheduler);
    third.start();
    expect(network.find('a')).toBe(third);
  });

  test('cannot be restarted after a stop, but may be started twice before', () => {
    const { network, transports } = joined('a');
    const [a] = transports as [(typeof transports)[0]];
    a.transport.start();
    expect(network.find('a')).toBe(a.transport);
    a.transport.stop();
    expect(() => a.transport.start()).toThrow(StoppedError);
    expect(network.find('a')).toBeUndefined();
  });

  test('reports drop counts asynchronously', () => {
    const { scheduler, transports } = joined('a', 'b');
    const [a] = transports as [(typeof transports)[0]];
    const reports: TransportStatus[] = [];
    a.transport.status$.subscribe((status) => reports.push(status));
    for (const node of ['nobody', 'a', 'nobody']) a.transport.send(node, Uint8Array.of(1));
    a.transport.send('b', new Uint8Array(a.transport.capabilities.maxFrameBytes + 1));
    expect(reports).toEqual([]);
    scheduler.flush();
    expect(reports).toEqual([
      { status: 'dropped', node: 'nobody', count: 2, reason: 'unknown node', diagnosis: { code: 'UNKNOWN_NODE' } },
      { status: 'dropped', node: 'a', count: 1, reason: 'unknown node', diagnosis: { code: 'UNKNOWN_NODE' } },
      { status: 'dropped', node: 'b', count: 1, reason: 'frame too large', diagnosis: { code: 'FRAME_TOO_LARGE' } },
    ]);
  });

  test('replies to an unknown node at its source address, until another address is set', () => {
    const { scheduler, network, transports } = joined('a');
    const [a] = transports as [(typeof transports)[0]];
    const received: string[] = [];
    const [here, there] = ['here', 'there'].map((at) => {
      const d = new MemoryTransport('d', network, scheduler, at);
      d.inbound$.subscribe(() => received.push(at));
      d.start();
      return d;
    }) as [MemoryTransport, MemoryTransport];
    expect(a.transport.send('d', Uint8Array.of(1))).toBe(false);
    here.send('a', Uint8Array.of(1));
    a.transport.send('d', Uint8Array.of(1));
    a.transport.reach('d', 'there');
    here.send('a', Uint8Array.of(1));
    a.transport.send('d', Uint8Array.of(1));
    there.stop();
    expect(a.transport.send('d', Uint8Array.of(1))).toBe(false);
    scheduler.flush();
    expect(received).toEqual(['here']);
  });

  test('reports no drops for a forgotten node', () => {
    const { scheduler, transports } = joined('a');
    const [a] = transports as [(typeof transports)[0]];
    const reports: TransportStatus[] = [];
    a.transport.status$.subscribe((status) => reports.push(status));
    for (const node of ['b', 'c']) a.transport.send(node, Uint8Array.of(1));
    a.transport.forget('b');
    scheduler.flush();
    expect(reports).toMatchObject([{ node: 'c' }]);
  });
});
