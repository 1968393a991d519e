import { freePlaces, type Stage } from '@synod/example-processes';
import { type Door, Nodes } from './nodes.ts';
import type { Added } from './producer.ts';
import type { Settings } from './queue.ts';
import type { Written } from './worker.ts';

const IDS = ['a', 'b', 'c'];

/** The number of orders before a node is killed, and while it is down. */
const SOME = 20;

const program = (name: string): URL => new URL(`${name}.ts`, import.meta.url);

const doorOf = (place: string): Door => {
  const { hostname, port } = new URL(place.replace('tcp:', 'http:'));
  return { host: hostname, port: Number(port) };
};

/** Sends jobs through the queue while its nodes are killed in turn. Every job must complete. */
export const play = async (stage: Stage): Promise<void> => {
  const { peers, doors: places } = await freePlaces(IDS);
  const doors = Object.fromEntries(IDS.map((id) => [id, doorOf(places[id] as string)]));
  const nodes = new Nodes(stage.directory, doors, peers);
  await nodes.start(...IDS);
  stage.tell('three nodes run');

  const written = new Map<number, number>();
  let added = 0;
  let look: () => void = () => {};
  const until = (isSo: () => boolean): Promise<void> =>
    new Promise((resolve) => {
      look = () => isSo() && resolve();
      look();
    });
  const settings: Settings = { doors: Object.values(doors) };
  for (const name of ['first worker', 'second worker'])
    stage.start<Written>(name, program('worker'), settings, ({ order }) => {
      written.set(order, (written.get(order) ?? 0) + 1);
      look();
    });
  const producer = stage.start<Added>('producer', program('producer'), settings, ({ order }) => {
    added = order;
    look();
  });
  const more = (): Promise<void> => {
    const enough = added + SOME;
    return until(() => added >= enough);
  };

  for (const id of IDS) {
    await more();
    await nodes.kill(id);
    stage.tell(`node ${id} is killed (SIGKILL); ${added} jobs were acknowledged, and ${written.size} are done`);
    await more();
    await nodes.start(id);
    stage.tell(`node ${id} is back; ${added} jobs were acknowledged meanwhile`);
  }
  producer.say({ is: 'enough' });
  await producer.ended;
  await until(() => written.size === added);
  await nodes.kill(...IDS);
  const again = [...written.values()].filter((times) => times > 1).length;
  stage.tell(`${added} jobs were acknowledged, and ${written.size} are done${again === 0 ? ', each once' : `; ${again} of them again`}`);
};
