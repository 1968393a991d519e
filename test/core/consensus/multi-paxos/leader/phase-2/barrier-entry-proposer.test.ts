import { describe, expect, test } from 'vitest';
import type { NodeInfoPoller } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/peers/node-info-poller.js';
import { Backlog } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/phase-2/backlog.js';
import { BarrierEntryProposer } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/phase-2/barrier-entry-proposer.js';
import type { Phase2Context } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/phase-2/phase-2-context.js';
import type { Phase2 } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/phase-2/proposals.js';
import type { LearnerState } from '../../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { DEFAULTS, type MultiPaxosOptions } from '../../../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import { barrierEntry, type Entry, formatOf, NEWEST_FORMAT, versionOf } from '../../../../../../packages/core/src/replication/log/entry.js';
import { addressOf, ballotOf, entryOf } from '../../../fixtures.js';
import { ABC_PLACEMENT, Phase2Bench } from '../phase-2-bench.js';

test('a leader can recover more entries than a function call accepts as arguments', () => {
  const proposed: Entry[][] = [];
  const leader = { context: { now: () => 0 }, options: DEFAULTS, ballot: ballotOf('5.a'), stamp: () => 0 };
  const phase2: Pick<Phase2, 'propose'> = { propose: (entries) => void proposed.push([...entries]) };
  const learner = { format: 1 } as LearnerState;
  const found = new Array<Entry>(200_000).fill(entryOf('x'));
  const parts = [leader as unknown as Phase2Context, phase2 as Phase2, {} as NodeInfoPoller, {} as Backlog] as const;
  new BarrierEntryProposer(...parts, learner, found).proposeAfter(found, found.length);
  expect(proposed.map(({ length }) => length)).toEqual([200_001]);
});

describe('the barrier of a leader', () => {
  /** `missing` holds the nodes that have not confirmed the newest format. The barrier is proposed in slot `end`. */
  const barrierOf = (found: readonly Entry[], end = 0, options: Partial<MultiPaxosOptions> = {}, common = 1) => {
    const leader = new Phase2Bench('a', ABC_PLACEMENT, options);
    const proposed: Entry[] = [];
    const missing = new Set<string>();
    const phase2 = { propose: (entries: readonly Entry[]) => void proposed.push(...entries) } as unknown as Phase2;
    const nodeInfo = {
      nodesWithoutFormat: () => [...missing],
      confirmedFormat: () => common,
    } as unknown as NodeInfoPoller;
    const barrier = new BarrierEntryProposer(
      leader.context,
      phase2,
      nodeInfo,
      new Backlog(addressOf('a', 'leader'), leader.effects, DEFAULTS.window),
      { format: 1 } as LearnerState,
      found,
    );
    barrier.proposeAfter([], end);
    return { barrier, missing, leader, proposed: () => proposed.splice(0) };
  };
  const formats = (...all: number[]): readonly Entry[] => all.map((format) => barrierEntry(0, '1.a', format));

  test('names format 11 in a legacy log, and adopts no recovered format before that is executed', () => {
    expect([3, NEWEST_FORMAT].flatMap((format) => barrierOf(formats(format), 1).proposed().map(formatOf))).toEqual([11, 11]);
  });

  test('waits for the supported formats only in an empty log', () => {
    expect([0, 1].map((end) => barrierOf([], end).barrier.isWaiting)).toEqual([true, false]);
  });

  test('starts with the newest format and version if all nodes support them, or else with the common ones after a timeout', () => {
    const t = barrierOf([]);
    t.missing.add('c');
    t.barrier.chooseFormat({ common: 3, allAgree: true });
    t.missing.clear();
    t.barrier.chooseFormat({ common: 3, allAgree: false });
    expect(t.proposed()).toEqual([]);
    t.barrier.chooseFormat({ common: 3, allAgree: true });
    expect(t.proposed().map((entry) => [formatOf(entry), versionOf(entry)])).toEqual([[NEWEST_FORMAT, 3]]);
    t.leader.now = 10_000;
    t.missing.add('c');
    t.barrier.chooseFormat({ common: 4, allAgree: true });
    expect(t.proposed()).toEqual([]);
    const afterTimeout = [4, 11].flatMap((common) => {
      const late = barrierOf([], 0, {}, common);
      late.missing.add('c');
      late.leader.now = 10_000;
      late.barrier.chooseFormat({ common: 3, allAgree: true });
      return late.proposed().map((entry) => [formatOf(entry), versionOf(entry)]);
    });
    expect(afterTimeout).toEqual([
      [11, 3],
      [11, 3],
    ]);
  });

  test('includes no version that is already active', () => {
    const newest = barrierOf(formats(NEWEST_FORMAT), 1);
    newest.proposed();
    for (const version of [2, 2, 1]) newest.barrier.activateVersion(version);
    expect(newest.proposed().map(versionOf)).toEqual([2]);
  });
});
