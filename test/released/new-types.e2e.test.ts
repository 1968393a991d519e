import { expect, test } from 'vitest';
import { ForkedNode } from '../support/forked-node.js';
import { directory } from '../support/machine.js';
import { plainTcp } from './networks.js';
import { ReleasedBuild } from './released-build.js';

const MEMBERS = ['a', 'b', 'c'];
const PROGRAM = new URL('new-types-node.js', import.meta.url);
const CURRENT = new URL('../../', import.meta.url);
const KEYS = ['k1', 'k2', 'k3', 'k4', 'k5', 'k6'];

test('beside nodes of the last release, a call with Temporal or a Float16Array is refused, and the calls around it run', async () => {
  const released = ReleasedBuild.last().url('./');
  const [data, transports] = [await directory(), await plainTcp(MEMBERS, ['web'])];
  const start = async (self: string, root: URL): Promise<ForkedNode> => {
    const node = new ForkedNode(PROGRAM, { root, self, members: MEMBERS, transport: transports[self], directory: `${data}/${self}` });
    await node.ask('start');
    return node;
  };
  const [a, b, c] = await Promise.all(MEMBERS.map((self) => start(self, released)));
  await a!.ask('command', 'text');
  await c!.ask('value');
  await c!.kill();
  const callers = await Promise.all([start('c', CURRENT), start('web', CURRENT)]);

  const refused = { code: 'NOT_PLAIN_DATA', message: expect.stringContaining('from log format 12 on') };
  // A caller does not know the format, so a node of the last release may be the one that refuses.
  const undecodable = expect.objectContaining({ message: expect.stringContaining('a newer version wrote it') });
  for (const caller of callers) {
    expect.soft(await caller.ask('command', 'text', 'instant', 'halves', 'text')).toEqual([{}, refused, refused, {}]);
    for (const [name, type] of Object.entries({ instant: 'Instant', halves: 'Float16Array' })) {
      // A read stores nothing, so an upgraded replica may answer it.
      expect.soft(await caller.ask('read', name)).toBeOneOf([refused, undecodable, { result: type }]);
      for (const key of KEYS) expect.soft(await caller.ask('call', key, name)).toBeOneOf([refused, undecodable]);
    }
    for (const key of KEYS) expect(await caller.ask('call', key, 'text')).toEqual({});
  }
  for (const node of [a!, b!, ...callers]) {
    expect(await node.ask('value')).toEqual(Array(5).fill('a'));
    for (const key of KEYS) expect(await node.ask('state', key)).toEqual(['a', 'a']);
  }
});
