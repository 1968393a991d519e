import { describe, expect, test } from 'vitest';
import { ScriptedCluster } from '../../scripted-cluster.js';

const MIB = 1 << 20;

describe('a log at its bound', () => {
  test.each([MIB, 64 * 1024, 1024])('of %i bytes is truncated repeatedly, and keeps accepting commands', (logBytes) => {
    const options = { snapshot: { slots: 1_000_000, bytes: logBytes / 4 }, logBytes };
    const t = ScriptedCluster.withLeader('A', ['A'], { options });
    const filling = 'x'.repeat(logBytes / 20);
    for (let i = 0; i < 60; i++) {
      const ticket = t.submit('A', `${i} ${filling}`);
      t.deliverAll();
      expect([i, t.outcome(ticket)]).toEqual([i, i + 2]);
    }
    expect(t.gauges('A', 'leader').unforgettableBytes).toBeLessThan(logBytes);
  });

  test('with large commands is truncated repeatedly, and keeps accepting commands', () => {
    const options = { snapshot: { slots: 1_000_000, bytes: MIB }, tail: 1000, logBytes: 4 * MIB };
    const t = ScriptedCluster.withLeader('A', ['A'], { options });
    const large = 'x'.repeat(200_000);
    for (let i = 0; i < 60; i++) {
      const ticket = t.submit('A', `${i} ${large}`);
      t.deliverAll();
      expect([i, t.outcome(ticket)]).toEqual([i, i + 2]);
    }
    expect(t.gauges('A', 'leader').unforgettableBytes).toBeLessThan(4 * MIB);
    expect(t.gauges('B', 'acceptor').truncatedBelow).toBeGreaterThan(30);
  });

  test('refuses more commands as busy while too few nodes take snapshots', () => {
    const options = { snapshot: { slots: 1_000_000, bytes: MIB }, logBytes: 4 * MIB };
    const t = ScriptedCluster.withLeader('A', ['A'], { options });
    const large = 'x'.repeat(200_000);
    // Both followers vote, but receive no commit; one snapshot of three is not enough.
    let proposed = 0;
    for (; proposed < 100; proposed++) {
      t.submit('A', `${proposed} ${large}`, 100_000);
      if (t.onWire('A→B').length === 0) break;
      for (const node of ['B', 'C']) t.deliver(`A→${node}`, 'accept').restart(node);
      t.deliver('B,C→A', 'accepted').lose('*→*');
    }
    expect(proposed).toBeGreaterThan(15);
    expect(proposed).toBeLessThan(25);
    expect(t.gauges('A', 'acceptor').truncatedBelow).toBe(0);
    // Once the others take snapshots too, there is room again.
    t.runFor(3000);
    expect(t.applied('A')).toHaveLength(proposed + 2);
    expect(t.gauges('B', 'acceptor').truncatedBelow).toBeGreaterThan(0);
  });
});
