import { expect, test } from 'vitest';
import { ProcessCluster } from '../../support/process-cluster.js';

const CONTAINER = '--import=data:text/javascript,process.constrainedMemory=()=>2**30';

test('in a container, a node without maxmemory warns once, with the value to set', async () => {
  const cluster = await ProcessCluster.start({
    ids: ['a'],
    launch: (id, each) => {
      const { command, ready } = each.storeLaunch(id, 'main.js');
      return { command: command.toSpliced(1, 0, CONTAINER, '--max-old-space-size=200'), ready };
    },
  });
  expect(cluster.node('a').output.match(/^.*maxmemory.*$/gim)).toEqual([
    expect.stringContaining('Set SYNOD_MAXMEMORY=249mb, or pass that size to "maxmemory"'),
  ]);
});
