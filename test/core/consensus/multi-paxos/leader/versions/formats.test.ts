import { describe, expect, test } from 'vitest';
import { NodeInfoPoller } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/peers/node-info-poller.js';
import type { MultiPaxosMessage } from '../../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { PendingFormatUpgrade } from '../../../../../../packages/core/src/consensus/multi-paxos/proposer/pending-format-upgrade.js';
import { type Entry, formatOf, NEWEST_FORMAT, PREVIOUS_FORMAT } from '../../../../../../packages/core/src/replication/log/entry.js';
import { ScriptedCluster } from '../../../scripted-cluster.js';

const formatAt = (t: ScriptedCluster, node: string): unknown => t.gauges(node, 'learner').format;

/** Returns a cluster whose log was created by nodes that support no newer format. */
const old = (format = PREVIOUS_FORMAT): ScriptedCluster => ScriptedCluster.withLeader('A', ['A', 'B'], { options: { format } });

/** Upgrades the nodes to the current release, one at a time. */
const replaced = (t: ScriptedCluster, ...nodes: string[]): ScriptedCluster => {
  t.configure({});
  for (const node of nodes) t.crash(node).runFor(100).start(node).runFor(2000);
  return t;
};

describe('the format of a log', () => {
  test('is the newest from the start if all voters support it', () => {
    const t = ScriptedCluster.withLeader('A');
    expect(['A', 'B', 'C'].map((node) => formatAt(t, node))).toEqual([NEWEST_FORMAT, NEWEST_FORMAT, NEWEST_FORMAT]);
    expect(t.slot(0)).toBe('barrier');
  });

  test('is the newest if a voter replies to heartbeats, but its format requests are lost', () => {
    const t = new ScriptedCluster().form().mute('*→C', 'synod:nodeInfoRequest').elect('A', 'B').runFor(10_000);
    const x = t.submit('A', 'x');
    t.runFor(1000);
    expect(t.outcome(x)).toBe(1);
    expect(formatAt(t, 'A')).toBe(NEWEST_FORMAT);
  });

  test.each([
    ['the newest', NEWEST_FORMAT],
    ['an older one', PREVIOUS_FORMAT],
  ])('waits for a slow voter, and is %s if that voter supports no later one', (_, format) => {
    const t = new ScriptedCluster().form().configure({ format }).crash('C').start('C').runFor(0).cut('*→C').elect('A', 'B');
    t.runFor(3000, 'A', 'B').heal().runFor(1000);
    const x = t.submit('A', 'x');
    t.runFor(1000);
    expect(t.outcome(x)).toBe(1);
    expect(formatAt(t, 'A')).toBe(format);
  });

  test('is the newest if a voter stays down', () => {
    const t = new ScriptedCluster().form().crash('C').elect('A', 'B').runFor(10_000, 'A', 'B');
    const x = t.submit('A', 'x');
    t.runFor(1000, 'A', 'B');
    expect(t.outcome(x)).toBe(1);
    expect(formatAt(t, 'A')).toBe(NEWEST_FORMAT);
  });

  test('is unchanged during a rolling upgrade, so that a node can be downgraded', () => {
    const t = replaced(old(), 'C', 'B', 'A');
    t.submit('B', 'x');
    t.runFor(1000);
    t.configure({ format: PREVIOUS_FORMAT }).crash('B').start('B').runFor(2000);
    t.submit('B', 'y');
    t.runFor(1000);
    for (const node of ['A', 'B', 'C']) {
      expect(formatAt(t, node)).toBe(PREVIOUS_FORMAT);
      expect(t.applied(node).slice(-2)).toEqual(['x', 'y']);
    }
  });

  test('is not changed before every node supports the next, and the refusal names the outdated nodes', async () => {
    const t = replaced(old(), 'C', 'A');
    const upgraded = t.upgrade('C');
    t.runFor(2500);
    await expect(upgraded).rejects.toMatchObject({
      code: 'OLD_NODES',
      message: expect.stringMatching(/^B did not confirm .*members\.change\(\{ remove: \['B'\] \}\)/),
    });
    expect(formatAt(t, 'A')).toBe(PREVIOUS_FORMAT);
  });

  test('is not changed later by a call that timed out', async () => {
    const t = replaced(old(), 'C', 'A', 'B').wait(1000).lose('*→*').elect('A', 'B').runFor(1000);
    expect(t.leads('A')).toBe(true);
    // Only A votes for a command and the format switch.
    t.mute('A→B,C', 'accept').submit('A', 'x');
    const upgraded = t.upgrade('A');
    t.runFor(2100);
    await expect(upgraded).rejects.toMatchObject({ code: 'UNAVAILABLE' });
    t.crash('A')
      .heal()
      .wait(1000)
      .lose('*→*')
      .elect('B', 'C')
      .runFor(60_000, 'B', 'C')
      .start('A')
      .runFor(3000)
      .crash('B')
      .runFor(5000, 'A', 'C');
    const slots = t.traced.filter(({ event, node }) => event === 'apply' && node === 'C').map(({ entry }) => formatOf(entry as Entry));
    expect(slots).toContain(NEWEST_FORMAT);
    expect(['A', 'C'].map((node) => formatAt(t, node))).toEqual([PREVIOUS_FORMAT, PREVIOUS_FORMAT]);
  });

  test('is changed by an operator while commands are running, and the change persists', async () => {
    const t = replaced(old(), 'C', 'A', 'B');
    const upgraded = t.upgrade('C');
    const x = t.submit('B', 'x');
    t.runFor(2500);
    await expect(upgraded).resolves.toBe(NEWEST_FORMAT);
    expect(t.outcome(x)).toBe(3);
    const y = t.submit('A', 'y');
    t.runFor(1000);
    for (const node of ['A', 'B', 'C']) t.crash(node);
    for (const node of ['A', 'B', 'C']) t.start(node);
    t.runFor(3000);
    expect(t.outcome(y)).toBe(4);
    for (const node of ['A', 'B', 'C']) {
      expect(formatAt(t, node)).toBe(NEWEST_FORMAT);
      expect(t.applied(node).slice(2)).toEqual(['x', 'y']);
    }
  });
});

test('an upgrade call ends when its last caller gives up, and a later call ignores late replies', () => {
  const sent: MultiPaxosMessage[] = [];
  const context = { self: { node: 'B' }, now: () => 0, address: () => undefined };
  const effects = { send: (_: unknown, message: MultiPaxosMessage) => sent.push(message) };
  const given = [context, effects, { leader: 'A', answered: () => {} }, { format: NEWEST_FORMAT, retry: 300 }];
  const upgrade = new PendingFormatUpgrade(...(given as unknown as ConstructorParameters<typeof PendingFormatUpgrade>));
  const replies = () => sent.splice(0).filter(({ kind }) => kind === 'upgraded');
  for (const deadline of [1000, 500]) upgrade.start({ kind: 'upgrade', deadline });
  upgrade.request.giveUp(999);
  expect(replies()).toEqual([]);
  upgrade.request.giveUp(1000);
  expect(replies()).toEqual([{ kind: 'upgraded', isDone: false, known: undefined }]);
  upgrade.onFormatStatus({ kind: 'synod:formatStatus', format: NEWEST_FORMAT, missing: [] }, 'A');
  upgrade.onFormatStatus({ kind: 'synod:formatStatus', format: 1, missing: ['C'] }, 'A');
  upgrade.start({ kind: 'upgrade', deadline: 2000 });
  upgrade.request.giveUp(2000);
  expect(replies()).toEqual([{ kind: 'upgraded', isDone: false, known: undefined }]);
  // No caller wants the upgrade any more, and an upgrade cannot be undone.
  upgrade.request.resendOverdue(3000);
  expect(sent).toEqual([]);
});

test('the formats that a node reported are discarded when it restarts: it may have been downgraded', () => {
  const lives: Record<string, number> = { B: 1, C: 1 };
  const context = {
    self: { node: 'A' },
    now: () => 0,
    address: () => undefined,
    lastHeartbeat: (node: string) => ({ incarnation: lives[node], at: 0 }),
  };
  const roles = { acceptors: ['B', 'C'], learners: [], leaders: [], proposers: [] };
  const given = [context, { send: () => {} }, roles];
  const facts = new NodeInfoPoller(...(given as unknown as ConstructorParameters<typeof NodeInfoPoller>));
  for (const node of ['B', 'C']) facts.onNodeInfo(node, { format: 7, clock: 0 });
  expect([facts.nodesWithoutFormat(['B', 'C'], 7), facts.confirmedFormat('C')]).toEqual([[], 7]);
  lives.C = 2;
  expect([facts.nodesWithoutFormat(['B', 'C'], 7), facts.confirmedFormat('C')]).toEqual([['C'], 0]);
});
