import { describe, expect, test } from 'vitest';
import { ReadIndexRounds } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/reads/read-index-rounds.js';
import type { ReadIndexRequest } from '../../../../../../packages/core/src/consensus/multi-paxos/messages.js';

const two = (nodes: ReadonlySet<string>): boolean => nodes.size >= 2;

describe('a read by index', () => {
  const read = { id: 1 } as unknown as ReadIndexRequest;

  test('is confirmed by a quorum of replies to its heartbeat or a later one, with the highest end that they report', () => {
    const rounds = new ReadIndexRounds(two);
    const first = rounds.begin([], 3);
    const second = rounds.begin([read], 4);
    const third = rounds.begin([], 5);
    expect(rounds.onHeartbeatAck('a', first, 9)).toEqual([]);
    expect(rounds.onHeartbeatAck('b', third, 7)).toEqual([]);
    expect(rounds.onHeartbeatAck('c', second, 6)).toEqual([{ round: second, commit: 4, reads: [read], by: new Set(['b', 'c']), end: 7 }]);
    expect(rounds.onHeartbeatAck('a', third, 9)).toEqual([]);
  });

  test('is not confirmed by a duplicate or overtaken reply, or by a reply to a heartbeat that was never sent', () => {
    const rounds = new ReadIndexRounds(two);
    const first = rounds.begin([], 3);
    const second = rounds.begin([read], 4);
    expect(rounds.onHeartbeatAck('a', second, 0)).toEqual([]);
    expect([
      rounds.onHeartbeatAck('a', second, 0),
      rounds.onHeartbeatAck('a', first, 0),
      rounds.onHeartbeatAck('b', second + 1, 0),
    ]).toEqual([undefined, undefined, undefined]);
  });
});
