import { type NodeView, quorumsOf } from '@synod/playground/history';
import { obstacleTo } from '@synod/playground/page/no-quorum-reason';
import { expect, test } from 'vitest';

const names = ['a', 'b', 'c'];
const nodes = (changes: Readonly<Record<string, Partial<NodeView>>> = {}): readonly NodeView[] =>
  names.map((node) => ({ node, state: 'up', isWiped: false, ...changes[node] }) as NodeView);
const cut = (...ways: readonly string[]) => new Map(ways.map((way) => [way, { isCut: true, slower: 0, losses: 0 }]));
const quorum = quorumsOf({ protocol: 'synod' }, names);

test.each([
  ['all nodes are up', nodes(), cut(), undefined],
  ['one node is down', nodes({ a: { state: 'down' } }), cut(), undefined],
  ['two have lost their data', nodes({ a: { isWiped: true }, b: { isWiped: true, state: 'down' } }), cut(), 'a and b have lost their data'],
  [
    'one has lost its data and one is suspended',
    nodes({ a: { isWiped: true }, c: { state: 'paused' } }),
    cut(),
    'a has lost its data and c is suspended',
  ],
  ['one link is cut', nodes(), cut('a→b'), undefined],
  ['each link is cut in one direction', nodes(), cut('a→b', 'b→c', 'c→a'), 'too many links are cut'],
])('if %s, free play reports whether and why there is no quorum', (_, views, links, why) => {
  const reason = obstacleTo(views, names, links, quorum);
  if (why === undefined) expect(reason).toBeUndefined();
  else expect(reason).toContain(`No quorum: ${why}`);
});

test('a proposer that is no acceptor needs no links between the acceptors', () => {
  const proposer = { node: 'd', state: 'up', isWiped: false } as NodeView;
  expect(obstacleTo([...nodes(), proposer], names, cut('a→b', 'b→c', 'c→a'), quorum)).toBeUndefined();
});

test('if a quorum of votes remains, the current leader is not said to be blocked', () => {
  const flexible = quorumsOf({ protocol: 'synod', quorums: { kind: 'counts', phase1: 3, phase2: 1 } }, names);
  expect(obstacleTo(nodes({ a: { state: 'down' } }), names, cut(), flexible)).toMatch(
    /^No quorum of promises: a is down\. Only a proposer/,
  );
});

test('no value is ruled out while one node can still send to a quorum', () => {
  const oneWay = ['b→a', 'c→a', 'c→b'];
  expect(obstacleTo(nodes(), names, cut(...oneWay), quorum)).toContain('may still let a value be chosen');
  expect(obstacleTo(nodes(), names, cut(...oneWay, 'a→b', 'a→c', 'b→c'), quorum)).toContain('Votes that were cast before still count');
});
