import { describe, expect, test } from 'vitest';
import { skippedCommandsEntry } from '../../../../../../packages/core/src/replication/log/skipped-commands.js';
import { settingsFor } from '../../../../../support/legacy-format.js';
import { ListMachine } from '../../../list-machine.js';
import type { RoleBench } from '../../../role-bench.js';
import { ScriptedCluster } from '../../../scripted-cluster.js';
import { feed, startLearner } from '../learner-bench.js';
import { replicaOf } from '../log-fixtures.js';

const ALL = ['A', 'B', 'C'];

/** Only A votes for `commands` and for the entry that skips "bad". All nodes crash, and B and C execute "bad" with a fixed program. */
const abandonMark = (commands: number, format?: number): ScriptedCluster => {
  const t = ScriptedCluster.withLeader('A', ['A'], { options: format === undefined ? {} : settingsFor(format) });
  for (const node of ALL) t.failingCommands[node] = ['bad'];
  t.submit('A', 'bad');
  t.mute('A→B,C', 'accept');
  for (let i = 0; i < commands; i++) {
    t.submit('A', `lost ${i}`);
    t.wait(1);
  }
  t.deliverAll().runFor(100).runFor(400, 'A');
  for (const node of ALL) t.crash(node);
  for (const node of ALL) t.failingCommands[node] = [];
  t.heal().start('B').start('C').runFor(5000, 'B', 'C');
  expect(t.applied('B').at(-1)).toBe('bad');
  return t;
};

test.each([1, 4, undefined])('a node that voted for an abandoned skip entry catches up with an idle log of format %s', (format) => {
  const t = abandonMark(3, format).start('A').runFor(3000);
  expect(t.applied('A')).toEqual(t.applied('B'));
});

test('the log is extended once, and only up to the slot of the skip entry', () => {
  const t = abandonMark(3).start('A').runFor(3000);
  const { applied } = t.gauges('A', 'learner');
  expect(t.slot(Number(applied) - 1)).toBe('no-op');
  expect(t.runFor(3000).gauges('A', 'learner').applied).toBe(applied);
});

test('such a node also catches up if its requests to extend the log are lost at first', () => {
  const t = abandonMark(3).mute('A→B,C', 'synod:noopFillRequest').start('A').runFor(2000);
  expect(t.applied('A')).not.toContain('bad');
  expect(t.heal().runFor(2000).applied('A')).toEqual(t.applied('B'));
});

describe('a learner at which a batch throws', () => {
  const PEERS = ['learner@b', 'learner@c'];
  const throwing = (): RoleBench => feed(startLearner({ replica: replicaOf(new ListMachine(() => true)) }), 0, 3);
  const throwAt = (t: RoleBench, peers: readonly string[], found = false): RoleBench =>
    peers.reduce((_, peer) => t.receive({ kind: 'synod:throwReport', slot: 2, commands: [0], found }, peer), t);

  test('reports that to its peers, and repeats the report', () => {
    const t = throwing();
    expect([t.receiversOf('synod:throwReport'), t.fire('throws').receiversOf('synod:throwReport')]).toEqual([PEERS, PEERS]);
  });

  test('asks the leaders to skip the command once its peers throw too', () => {
    const t = throwing();
    expect(PEERS.map((peer) => throwAt(t, [peer]).take('synod:skipThrowingCommandsRequest')[0])).toMatchObject([
      undefined,
      { slot: 2, commands: [0] },
    ]);
  });

  test('asks the leaders to let the batch stand if a peer has executed it', () => {
    const t = throwing();
    const requests = [1, 2].map(
      (slot) => t.receive({ kind: 'synod:peerExecutedBatch', slot, answered: false }, 'learner@b').take('synod:writeSkipMark')[0],
    );
    expect(requests).toMatchObject([undefined, { slot: 2, commands: [] }]);
  });

  test('stops after 10 s if the log upholds the batch, and all peers throw too', () => {
    const verdict = skippedCommandsEntry(0, '1.a', { slot: 2, commands: [] });
    const t = throwing().receive({ kind: 'chosen', first: 3, entries: [verdict], commit: 4 }, 'acceptor@a');
    const pollAt = (now: number, peers: readonly string[]) => () =>
      throwAt(Object.assign(t, { now }), peers, true).fire('repair').receive({ kind: 'synod:healthRecordDurable' });
    expect(pollAt(9000, PEERS)).not.toThrow();
    expect(pollAt(10_000, ['learner@b'])).not.toThrow();
    expect(pollAt(11_000, PEERS)).toThrow('bad x');
  });
});
