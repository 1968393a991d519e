import { setTimeout as sleep } from 'node:timers/promises';
import { actorContext, DurableActor, durableActors } from '@synod/durable-actors';
import { fileStorage } from '@synod/storage-file';
import { PATIENT, print, startSingleNode, startThreeNodes, stopAll } from './support/index.mjs';

class Counter extends DurableActor {
  state = { count: 0 };
  ctx = actorContext(this);

  async add() {
    const { count } = this.state;
    await sleep(1);
    return (this.state.count = count + 1);
  }
  async time() {
    const { now } = this.ctx;
    await sleep(5);
    return now;
  }
}

const shop = durableActors({ actors: { Counter } });
const nodes = await startThreeNodes([shop]);
const counts = await Promise.all([...nodes, ...nodes].map((node) => node.of(shop).Counter('c', PATIENT).add()));
print('concurrent async turns', counts.sort());
const times = await Promise.all(Array.from({ length: 40 }, () => nodes[0].of(shop).Counter('c', PATIENT).time()));
print('ctx.now advances between async turns', new Set(times).size > times.length / 2);
await nodes[0].stop();
print('call after a node has stopped', await nodes[1].of(shop).Counter('c', PATIENT).add());
await stopAll(nodes);

const onDisk = durableActors({ actors: { Counter }, onDisk: true });
for (const label of ['on disk', 'on disk after a restart']) {
  const node = await startSingleNode(fileStorage({ directory: 'data' }), onDisk);
  print(label, await node.of(onDisk).Counter('c', PATIENT).add());
  await node.stop();
}
