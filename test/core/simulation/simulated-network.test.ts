import { between, SimulatedNetwork } from '@synod/core/internal/simulation';
import { always, calm, type NetworkConditions, rough, SeededRandom, VirtualScheduler } from '@synod/core/simulation';
import { describe, expect, test } from 'vitest';
import { Trace } from '../../../packages/core/src/simulation/trace.js';

const setUp = (conditions: NetworkConditions = calm, seed = 1) => {
  const scheduler = new VirtualScheduler();
  const trace = new Trace(scheduler);
  const network = new SimulatedNetwork(scheduler, new SeededRandom(seed), trace, conditions);
  const received: string[] = [];
  const join = (id: string) => {
    const life = scheduler.child();
    const transport = network.transport(id, life);
    transport.inbound$.subscribe((frame) => received.push(`${id} ${frame.join()}`));
    transport.start().subscribe();
    return { life, transport };
  };
  return { scheduler, trace, network, received, join };
};

const frame = (...bytes: number[]) => Uint8Array.from(bytes);

describe('the simulated network', () => {
  test('delivers frames asynchronously, and in order on each link', () => {
    const { scheduler, received, join } = setUp({ ...calm, delay: between(0, 10) });
    const a = join('a').transport;
    join('b');
    for (let i = 0; i < 50; i++) expect(a.send('b', frame(i))).toBe(true);
    expect(received).toEqual([]);
    scheduler.flush();
    expect(received).toEqual(Array.from({ length: 50 }, (_, i) => `b ${i}`));
  });

  test('loses, duplicates and reorders frames at about the configured rates, and invents none', () => {
    const { scheduler, network, received, join } = setUp({ ...rough, loss: 100, duplication: 100, reordering: 100 });
    const a = join('a').transport;
    join('b');
    for (let i = 0; i < 2000; i++) a.send('b', frame(i >> 8, i & 255));
    scheduler.flush();
    expect(network.counts.lost).toBeGreaterThan(120);
    expect(network.counts.lost).toBeLessThan(280);
    expect(network.counts.duplicated).toBeGreaterThan(120);
    expect(received).toHaveLength(2000 - network.counts.lost + network.counts.duplicated);
    expect(new Set(received).size).toBeLessThanOrEqual(2000);
    expect(scheduler.now()).toBeGreaterThan(1000);
    const inOrder = received.map((one) => one.split(' ')[1]?.split(',').map(Number)).map((bytes) => bytes![0]! * 256 + bytes![1]!);
    expect(inOrder).not.toEqual(inOrder.toSorted((x, y) => x - y));
  });

  test('can release one held frame and drop another', () => {
    const { scheduler, network, received, join } = setUp();
    const a = join('a').transport;
    join('b');
    network.limitFrames(['a', 'b'], 0, 'held');
    for (let i = 0; i < 3; i++) a.send('b', frame(i));
    scheduler.flush();
    expect(received).toEqual([]);
    const [first, second, third] = network.held;
    network.releaseHeldFrame(second!);
    network.releaseHeldFrame(second!);
    network.drop(first!);
    scheduler.flush();
    expect(received).toEqual(['b 1']);
    expect(network.held).toEqual([third]);
  });

  test('drops all frames in the direction of a cut link, including frames in flight', () => {
    const { scheduler, network, received, join } = setUp({ ...calm, delay: always(5) });
    const [a, b] = [join('a').transport, join('b').transport];
    a.send('b', frame(1));
    b.send('a', frame(2));
    network.cut('a', 'b');
    expect(a.send('b', frame(3))).toBe(true);
    scheduler.flush();
    expect(received).toEqual(['a 2']);
    network.restoreLink('a', 'b');
    a.send('b', frame(4));
    scheduler.flush();
    expect(received).toEqual(['a 2', 'b 4']);
  });

  test('separates only the groups of a partition, until it heals', () => {
    const { scheduler, network, received, join } = setUp();
    const nodes = ['a', 'b', 'c', 'client'].map((id) => [id, join(id).transport] as const);
    const all = () => {
      received.length = 0;
      for (const [from, transport] of nodes) for (const [to] of nodes) if (from !== to) transport.send(to, frame(from.charCodeAt(0)));
      scheduler.flush();
      return received.length;
    };
    network.partition(['a'], ['b', 'c']);
    expect(all()).toBe(12 - 4);
    expect([network.isCut('a', 'b'), network.isCut('b', 'a'), network.isCut('b', 'c')]).toEqual([true, true, false]);
    network.heal();
    expect(all()).toBe(12);
  });

  test('neither delivers nor sends frames for a killed node, but may deliver earlier frames to its next incarnation', () => {
    const { scheduler, received, join } = setUp({ ...calm, delay: always(5) });
    const a = join('a').transport;
    const b = join('b');
    a.send('b', frame(1));
    b.life.kill();
    expect(b.transport.send('a', frame(9))).toBe(false);
    scheduler.flush();
    expect(received).toEqual([]);
    a.send('b', frame(2));
    const again = join('b');
    scheduler.flush();
    expect(received).toEqual(['b 2']);
    expect(b.transport.send('a', frame(9))).toBe(false);
    expect(again.transport.send('a', frame(3))).toBe(true);
  });

  test('delivers the frames that arrived during a pause after the pause', () => {
    const { scheduler, received, join } = setUp({ ...calm, delay: always(1) });
    const a = join('a').transport;
    const b = join('b');
    b.life.pause(20);
    a.send('b', frame(1));
    scheduler.runUntil(19);
    expect(received).toEqual([]);
    scheduler.runUntil(20);
    expect(received).toEqual(['b 1']);
  });

  test('rejects frames sent before start, after stop, to the sender itself, to an unknown node, or above the size limit', () => {
    const { scheduler, network, join } = setUp();
    const early = network.transport('early', scheduler.child());
    const a = join('a').transport;
    expect(early.send('a', frame(1))).toBe(false);
    expect(a.send('a', frame(1))).toBe(false);
    expect(a.send('stranger', frame(1))).toBe(false);
    expect(a.send('early', new Uint8Array(a.capabilities.maxFrameBytes + 1))).toBe(false);
    a.stop().subscribe();
    expect(a.send('early', frame(1))).toBe(false);
  });

  test('limits the number of frames in flight on a link', () => {
    const { network, join } = setUp();
    const a = join('a').transport;
    join('b');
    let taken = 0;
    while (a.send('b', frame(1))) taken++;
    expect(taken).toBe(4096);
    expect(network.counts.overflowed).toBe(1);
  });

  test('gives each receiver its own copy of a frame, and detects a sender that modifies a sent frame', () => {
    const { scheduler, received, join, network } = setUp({ ...calm, duplication: 1000 });
    const a = join('a').transport;
    const b = join('b').transport;
    b.inbound$.subscribe((received) => received.fill(0));
    const sent = frame(1, 2, 3);
    a.send('b', sent);
    scheduler.flush();
    expect(received).toEqual(['b 1,2,3', 'b 1,2,3']);
    network.conditions = calm;
    a.send('b', sent);
    sent[0] = 9;
    expect(() => scheduler.flush()).toThrow('a changed a frame to b after passing it to send');
  });

  test('produces the same history for the same seed, and a different one for another seed', () => {
    const history = (seed: number) => {
      const { scheduler, trace, join } = setUp(rough, seed);
      const nodes = ['a', 'b', 'c'].map((id) => join(id).transport);
      for (let i = 0; i < 300; i++) nodes[i % 3]?.send(['a', 'b', 'c'][(i + 1) % 3]!, frame(i & 255));
      scheduler.flush();
      return trace.hash;
    };
    expect(history(1)).toBe(history(1));
    expect(history(1)).not.toBe(history(2));
  });
});
