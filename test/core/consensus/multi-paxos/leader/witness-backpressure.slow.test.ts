import { group, MEMORY, MemoryFullError, multiPaxos, state, topology } from '@synod/core';
import { election } from '@synod/core/multi-paxos';
import { calm } from '@synod/core/simulation';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { ClientSession } from '../../../../../packages/core/src/consensus/multi-paxos/proposer/client-session.js';
import { simulatedThreads } from '../../../../../packages/core/src/simulation/simulated-threads.js';
import { fastPaxos } from '../../../../simulator/src/fixed-limit-fast-paxos.js';
import { findingsIn } from '../../../../support/findings.js';
import { constantPart } from '../../../../support/part.js';
import { VirtualCluster } from '../../../../support/virtual-cluster.js';

const CLEAR = 'clear';
const [FULL, WITNESS] = [['*'], ['acceptor']];
const TWO_SITES = { a: FULL, b: FULL, w: WITNESS };
const REFUSED = expect.any(MemoryFullError);

describe.each([
  ['Multi-Paxos', multiPaxos],
  ['Fast Paxos', fastPaxos],
])('with %s', (name, protocol) => {
  const start = (roles: Record<string, readonly string[]> = TWO_SITES, hasThreads = false) => {
    const machine = state({
      initial: { bytes: 0 },
      apply: (value, command: string) => (value.bytes = command === CLEAR ? 0 : value.bytes + command.length),
      read: (value, _query: 'bytes') => value.bytes,
      removes: (command) => command === CLEAR,
    });
    const options = { snapshot: { slots: 20, bytes: 1 << 20 }, tail: 5 };
    const data = group(
      'data',
      protocol(options),
      machine,
      election(() => ['a', 'b', 'c']),
    );
    const full = new Set<string>();
    const parts = (id: string) => [
      data,
      constantPart(MEMORY, { isShort: () => full.has(id) }),
      ...(hasThreads ? [simulatedThreads(1, data)] : []),
    ];
    const cluster = new VirtualCluster({ topology: topology(roles), parts, network: calm }).startAll();
    return {
      cluster,
      full,
      status: (id: string) => cluster.node(id).status().groups.data!,
      write: (id: string, command = 'abc') => cluster.outcome(cluster.node(id).of(data).submit$(command)),
      read: (id: string) => cluster.outcome(cluster.node(id).of(data).query$('bytes')),
    };
  };

  /** Fills the witness, and cuts off replica b. */
  const startShort = (hasThreads = false) => {
    const t = start(TWO_SITES, hasThreads);
    t.cluster.start('web');
    t.write('web');
    t.full.add('w');
    t.cluster.isolate('b');
    t.cluster.run(1500);
    t.write('a');
    t.cluster.run(6000);
    t.write('a', CLEAR);
    return t;
  };

  test.each([false, true])('a full witness refuses added data until the silent replica returns (threads: %s)', (hasThreads) => {
    const { cluster, write, read } = startShort(hasThreads);
    const error = { code: 'OVERLOADED', message: expect.stringMatching(/witness w .* replica b /) };
    expect([write('a'), write('web')]).toMatchObject([error, error]);
    expect([read('web'), write('web', CLEAR), write('web')]).toEqual([0, 0, REFUSED]);
    expect(findingsIn(cluster)[0]).toMatchObject({ code: 'WITNESS_FULL', weight: 'nothing commits', nodes: ['b'] });
    cluster.network.heal();
    cluster.run(1000);
    expect([write('a'), write('web')]).toEqual([3, 6]);
  });

  test('writes resume when the silent replica is removed', async () => {
    const { cluster, write } = startShort();
    expect(write('web')).toEqual(REFUSED);
    await cluster.settle(cluster.node('a').members.change({ remove: ['b'] }));
    expect([write('a'), write('web')]).toEqual([3, 6]);
  });

  test('writes resume when the witness has room', () => {
    const { cluster, full, write } = startShort();
    expect(write('web')).toEqual(REFUSED);
    full.clear();
    cluster.run(200);
    expect(write('web')).toBe(3);
  });

  test('a client stays refused after a long pause, and after a restart of the leader', () => {
    const { cluster, write, read } = startShort();
    expect(write('web')).toEqual(REFUSED);
    cluster.run(70_000);
    expect(write('web')).toEqual(REFUSED);
    cluster.restart('a');
    cluster.run(3000);
    expect([write('a'), write('web'), read('web')]).toEqual([REFUSED, REFUSED, 0]);
  });

  test('the leader itself holds back a proposer that ignores its notices', () => {
    const { cluster, write, read } = startShort();
    const large = 'x'.repeat(500_000);
    const ignoring = vi.spyOn(ClientSession.prototype, 'onShortageNotice').mockImplementation(() => {});
    onTestFinished(() => ignoring.mockRestore());
    cluster.start('old');
    const outcomes = Array.from({ length: 10 }, () => write('old', large));
    expect(outcomes.slice(8)).toMatchObject([4_500_000, { code: 'UNKNOWN_OUTCOME' }]);
    expect([read('old'), write('old', CLEAR)]).toEqual([4_500_000, 0]);
  });

  test('a full witness never stops a group whose replicas all run, and its log is compacted', () => {
    const { cluster, full, write, status } = start();
    full.add('w');
    for (let i = 1; i <= 60; i++) {
      expect(write(i % 2 ? 'a' : 'b')).toBe(3 * i);
      cluster.run(i % 20 ? 20 : 3000);
    }
    expect(status('w').truncatedBelow).toBeGreaterThan(20);
  });

  test('a full witness refuses nothing while a replica pauses or restarts for a second', () => {
    const { cluster, full, write } = start();
    const writeForASecond = () => Array.from({ length: 20 }, () => cluster.run(50) && write('a')).filter((each) => each instanceof Error);
    full.add('w');
    writeForASecond();
    cluster.pause('b', 1000);
    expect([...writeForASecond(), ...writeForASecond()]).toEqual([]);
    cluster.crash('b');
    expect(writeForASecond()).toEqual([]);
    cluster.start('b');
    expect(writeForASecond()).toEqual([]);
  });

  test('a short silence is not tolerated while the log grows quickly', () => {
    const { cluster, full, write } = start();
    write('a');
    full.add('w');
    cluster.crash('b');
    const outcomes = Array.from({ length: 30 }, () => cluster.run(40) && write('a', 'x'.repeat(500_000)));
    expect(outcomes.at(-1)).toEqual(REFUSED);
  });

  test('a member that has become a witness counts as one', async () => {
    const { cluster, full, write } = start({ a: FULL, b: FULL, w: FULL });
    await cluster.settle(cluster.node('a').members.change({ roles: { w: ['acceptor'] } }));
    full.add('w');
    cluster.crash('b').run(4000);
    write('a', CLEAR);
    cluster.run(200);
    expect(write('a')).toMatchObject({ message: expect.stringMatching(/witness w .* replica b /) });
  });

  test.each([false, true])(
    'full acceptors on nodes of their own refuse writes only while a replica is down (threads: %s)',
    (hasThreads) => {
      const roles = { a: ['proposer', 'leader', 'learner'], r: ['learner'], v: WITNESS, w: WITNESS, x: WITNESS };
      const { cluster, full, write } = start(roles, hasThreads);
      write('a', CLEAR);
      full.add('v').add('w');
      for (let i = 1; i <= 60; i++) {
        expect(write('a')).toBe(3 * i);
        cluster.run(i < 59 ? 5 : 3000);
      }
      cluster.crash('r').run(4000);
      write('a', CLEAR);
      cluster.run(200);
      expect(write('a')).toMatchObject({ message: expect.stringMatching(/witness v, w .* replica r /) });
    },
  );

  test('a full witness refuses nothing while the others are a quorum, and a new leader refuses once they are not', async () => {
    const { cluster, full, write, status } = start({ a: FULL, b: FULL, c: FULL, v: WITNESS, w: WITNESS });
    full.add('v');
    cluster.crash('b').run(4000);
    expect([write('c'), write('c')]).toEqual([3, 6]);
    full.add('w');
    cluster.run(200);
    expect(write('c')).toEqual(REFUSED);
    await cluster.settle(cluster.node('a').transferLeadership({ to: 'c' }));
    cluster.run(8000);
    expect([cluster.leader(), write('a'), write('c')]).toEqual(['c', REFUSED, REFUSED]);
    if (name === 'Fast Paxos') expect(status('c')).toMatchObject({ fast: false, fastClosedReason: 'the memory of a witness is full' });
  });
});
