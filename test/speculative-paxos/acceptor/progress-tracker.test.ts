import { describe, expect, test } from 'vitest';
import { ProgressTracker } from '../../../packages/speculative-paxos/src/acceptor/progress-tracker.js';
import { placementOf } from '../../../packages/speculative-paxos/src/view-quorums.js';
import { commandsOf, hashOf, logOf } from '../acceptors.js';

describe('a leader', () => {
  const leads = (names: string, began: number): ProgressTracker => {
    const log = logOf('');
    log.replace({ promised: 5, view: 5, order: 'network', began }, 0, commandsOf('xy'));
    return new ProgressTracker(placementOf({ playing: () => [...names] }), log, 'A', 0);
  };

  test('needs only a majority to choose the initial log of a network-ordered view', () => {
    const leadership = leads('ABC', 1);
    leadership.recordReply('B', 2, hashOf('xy'), 0);
    leadership.recordReply('C', 2, hashOf('xz'), 0);
    expect(leadership.chosen).toBe(1);
  });

  test('resends commands only to lagging nodes, not to nodes that are current or have diverged', () => {
    const leadership = leads('ABCDE', 0);
    const reply = (node: string, log: string): void => leadership.recordReply(node, log.length, hashOf(log), 0);
    reply('B', 'x');
    reply('C', 'xy');
    reply('D', 'x');
    reply('D', 'xz');
    expect([[...leadership.laggingNodes()], [...leadership.laggingNodes()]]).toEqual([[], ['B']]);
  });

  test('does not treat a reply about slots that it does not have as a divergence', () => {
    const leadership = leads('ABCDE', 0);
    leadership.recordReply('B', 7, hashOf('x'), 0);
    expect(leadership.respondentCount).toBe(1);
  });
});
