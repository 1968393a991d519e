import { type NodeView, quorumsOf } from '@synod/playground/history';
import { obstacleTo } from '@synod/playground/page/no-quorum-reason';
import { stopsIn } from '@synod/playground/page/playback-stops';
import { expect, test } from 'vitest';

const names = ['a', 'b', 'c'];
const nodes = (changes: Readonly<Record<string, Partial<NodeView>>> = {}): readonly NodeView[] =>
  names.map((node) => ({ node, state: 'up', isWiped: false, ...changes[node] }) as NodeView);
const cut = (...ways: readonly string[]) => new Map(ways.map((way) => [way, { isCut: true, slower: 0, losses: 0 }]));
const quorum = quorumsOf({ protocol: 'synod' }, names);

test.each([
  ['all are well', nodes(), cut(), undefined],
  ['one has no power', nodes({ a: { state: 'down' } }), cut(), undefined],
  ['two have lost their data', nodes({ a: { isWiped: true }, b: { isWiped: true, state: 'down' } }), cut(), 'a and b have lost their data'],
  ['one of each', nodes({ a: { isWiped: true }, c: { state: 'paused' } }), cut(), 'a has lost its data and c is suspended'],
  ['one line is cut', nodes(), cut('a→b'), undefined],
  ['each line is cut one way', nodes(), cut('a→b', 'b→c', 'c→a'), 'too many links are cut'],
])('if %s, free play says why nothing can be decided, if so', (_, views, links, why) => {
  const told = obstacleTo(views, names, links, quorum);
  if (why === undefined) expect(told).toBeUndefined();
  else expect(told).toContain(`No quorum: ${why}`);
});

test('after a proposal time goes on until the caller is told, or for so long that nobody would wait', () => {
  const acts = [{ at: 800, do: 'propose', node: 'a', text: 'tea' }] as const;
  const lines = [
    { at: 800, text: '800.000  client at a: wants tea' },
    { at: 870, text: '870.000  client at a: tea is number 1' },
  ];
  expect(stopsIn({ protocol: 'multi-paxos', nodes: 3, seed: 1, acts }, { lines })).toEqual([870, 3800]);
});
