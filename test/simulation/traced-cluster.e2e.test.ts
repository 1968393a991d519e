import { colocated, createNode, group, multiPaxos, state, TRACING } from '@synod/core';
import { multiPaxosInvariants } from '@synod/core/simulation';
import type { TracedEvent } from '@synod/core/tracing';
import { fileStorage } from '@synod/storage-file';
import { tcpTransport } from '@synod/transport-tcp';
import { ContainerModule } from 'inversify';
import { lastValueFrom } from 'rxjs';
import { expect, test, vi } from 'vitest';
import { type Places, places } from '../docs/addresses.js';

const cluster = colocated(['a', 'b', 'c']);
const settings = { snapshot: { slots: 20, bytes: 1 << 20 }, tail: 5 };
/** An election can take longer than the default deadline on a busy machine. */
const UNHURRIED = { deadline: 120_000 };
const append = state({
  initial: { all: [] as string[] },
  apply: (value, item: string) => value.all.push(item),
  read: (value, _all: 'all') => value.all,
});

/** Starts a node with TCP and file storage, which passes its trace events to `onEvent`. */
const startIn = async (place: Places, self: 'a' | 'b' | 'c', onEvent: (event: TracedEvent) => void) => {
  const list = group('list', multiPaxos(settings), append);
  const node = createNode(
    { self, cluster },
    tcpTransport({ listen: place.peers[self], peers: place.peers }),
    fileStorage({ directory: `${place.directory}/${self}` }),
    new ContainerModule(({ bind }) => void bind(TRACING).toConstantValue('rules')),
    list,
  );
  node.trace$.subscribe(onEvent);
  await lastValueFrom(node.start$(), { defaultValue: undefined });
  return {
    self,
    leads: () => node.status().groups.list?.leader,
    list: node.of(list),
    stop: () => lastValueFrom(node.stop$(), { defaultValue: undefined }),
  };
};

test('the specification allows every step of real nodes that use TCP and file storage', async () => {
  const place = await places();
  const wrong: string[] = [];
  const steps: string[] = [];
  const [specified] = multiPaxosInvariants({ topology: cluster, settings }).filter(({ name }) => name === 'AsSpecified');
  const observer = specified?.watch((what) => void wrong.push(what));
  const onEvent = (event: TracedEvent): void => {
    if (observer?.traces?.includes(event.event) !== true) return;
    steps.push(event.event);
    observer.traced?.(event.node, event);
  };
  const nodes = new Map(
    await Promise.all((['a', 'b', 'c'] as const).map(async (self) => [self, await startIn(place, self, onEvent)] as const)),
  );
  const done: string[] = [];
  const submit = async (count: number): Promise<void> => {
    await Promise.all(
      [...nodes.values()].map(async ({ self, list }) => {
        for (let i = 0; i < count; i++) {
          const item = `${self} ${done.length} ${i}`;
          await list.submit(item, UNHURRIED);
          done.push(item);
        }
      }),
    );
  };
  await submit(30);
  const leader = (await vi.waitUntil(() => nodes.get('a')?.leads(), UNHURRIED.deadline)) as 'a';
  await nodes.get(leader)?.stop();
  nodes.delete(leader);
  await submit(30);
  nodes.set(leader, await startIn(place, leader, onEvent));
  await submit(30);
  expect(new Set(await nodes.get(leader)?.list.query('all', UNHURRIED))).toEqual(new Set(done));
  await Promise.all([...nodes.values()].map(({ stop }) => stop()));
  await place.remove();
  expect(wrong).toEqual([]);
  for (const step of ['promise', 'lead', 'propose', 'vote', 'choose', 'truncate', 'apply']) expect(steps).toContain(step);
});
