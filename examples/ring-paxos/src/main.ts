import { join } from 'node:path';
import { type Child, freePlaces, type NodeWords, onStage } from '@synod/example-processes';
import type { Added, NodeSettings } from './node.ts';

const NODES = ['a', 'b', 'c'];

await onStage(60_000, async (stage) => {
  const { peers } = await freePlaces(NODES);
  const start = (self: string): Child<NodeWords | Added> => {
    const settings: NodeSettings = { self, peers, directory: join(stage.directory, self) };
    return stage.start(`node ${self}`, new URL('node.ts', import.meta.url), settings);
  };
  const [a, b, c] = NODES.map(start) as [Child<NodeWords | Added>, Child<NodeWords | Added>, Child<NodeWords | Added>];
  const add = async (node: Child<NodeWords | Added>, by: number): Promise<void> => {
    const added = node.hears('added');
    node.say(by as never);
    stage.tell(`${node.name} adds ${by}: ${(await added).total}`);
  };
  await Promise.all([a, b, c].map((node) => node.hears('running')));
  await add(a, 1);
  await add(b, 10);
  await c.kill();
  stage.tell('node c is killed, and the ring closes without it');
  await add(a, 100);
  await Promise.all([a, b].map((node) => node.stop()));
});
