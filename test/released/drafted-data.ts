import { createReadStream } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'vitest';
import { type DataSet, LONG_DEADLINE, type Nodes, type Packages, withNodes } from './data-set.js';

const KEYS = { current: 'test', keys: { test: new Uint8Array(32).fill(3) } };
/** The nodes' clocks show these times, so that no idempotency key has expired whenever the test runs. */
const WRITTEN_AT = Date.UTC(2027, 0, 10, 12);
const READ_AT = WRITTEN_AT + 60_000;
/** Each write is named after the place in which the data keep it. */
const PLACES = ['snapshot', 'log'] as const;

/** The types that log format 12 added, beside an object that is in two places. */
const newTypes = () => {
  const shared = { halves: Float16Array.of(0.5, -0) };
  return { day: Temporal.PlainDate.from('2027-01-10'), stay: Temporal.Duration.from({ hours: 36 }), pair: [shared, shared] };
};

const initial = () => ({
  notes: new Map<string, object>(),
  queue: [3, 1, 2],
  tags: new Set(['old']),
  edited: new Date(0),
  bytes: new Uint8Array(4),
  settings: { unused: true } as Record<string, boolean>,
});

/** Makes each kind of write that a draft can hold. No replica could repeat its result. */
const writeEverything = (value: ReturnType<typeof initial>, place: string): string => {
  const id = `${place} ${process.hrtime.bigint()}`;
  value.notes.set(place, { id, ...newTypes(), queue: value.queue });
  value.queue.unshift(place.length);
  value.queue.sort((a, b) => a - b).splice(1, 1);
  value.tags.clear();
  value.tags.add(place);
  value.edited.setTime(Date.now());
  value.bytes[place.length % 4] = place.length;
  delete value.settings.unused;
  value.settings[place] = true;
  return id;
};

const writeTag: typeof writeEverything = (value, place) => {
  value.tags.add(place);
  return 'edited';
};

/** The program that reads the data has another command and another migration, so it must run neither for the stored entries. */
const versionsOf = ({ core }: Packages, isWriting: boolean) => {
  const first = core.replicated({
    name: 'diary',
    initial: initial(),
    commands: { note: isWriting ? writeEverything : writeTag },
    reads: { all: (value) => value },
  });
  const migrated = first.next({ migrate: (old) => ({ ...old, migration: isWriting ? `${process.hrtime.bigint()}` : 'edited' }) });
  return { snapshot: first, log: migrated };
};

const boxesOf = (packages: Packages) => {
  class Box extends packages['durable-actors'].DurableActor {
    state = { contents: [] as object[] };

    put(content: object) {
      return this.state.contents.push(content);
    }
  }
  return packages['durable-actors'].durableActors({ actors: { Box } });
};

const commonPartsOf = ({ core }: Packages, time: number) => {
  const offsetMs = time - Date.now();
  return [core.clock(() => Date.now() + offsetMs), core.logger(core.silentLogger)];
};

type Diary = ReturnType<typeof versionsOf>['snapshot'];

const callWithKeys = ([a, b]: Nodes, diary: Diary, boxes: ReturnType<typeof boxesOf>, idempotencyKey: string): Promise<unknown[]> => {
  const options = { ...LONG_DEADLINE, idempotencyKey };
  return Promise.all([a.of(diary).note(idempotencyKey, options), b.of(boxes).Box('box', options).put(newTypes())]);
};

/** Describes data with their types, and marks each repeated object. */
const shown = (value: unknown, seen = new Set<object>()): unknown => {
  if (typeof value !== 'object' || value === null) return Object.is(value, -0) ? '-0' : value;
  if (seen.has(value)) return 'repeated';
  seen.add(value);
  const type = value.constructor.name;
  if (Symbol.iterator in value) return [type, ...Array.from(value as Iterable<unknown>, (item) => shown(item, seen))];
  if ('toJSON' in value) return `${type} ${JSON.stringify(value)}`;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, shown(item, seen)]));
};

/**
 * The data of log format 12: drafted commands and a drafted migration, the new types in a value and an actor, keyed calls, and a backup of
 * the whole cluster. The migration and the last writes are only in the log.
 */
export const draftedData = ({ isEncrypted }: { readonly isEncrypted: boolean }): DataSet => {
  const keys = isEncrypted ? KEYS : undefined;
  return {
    needs: ['core', 'durable-actors', 'encryption', 'storage-file'],

    async write(packages, directory) {
      for (const place of PLACES) {
        const [diary, boxes] = [versionsOf(packages, true)[place] as Diary, boxesOf(packages)];
        const [parts, crashes] = [[diary, boxes, ...commonPartsOf(packages, WRITTEN_AT)], place === 'log'];
        await withNodes(packages, { directory, parts, keys, crashes }, async (nodes) => {
          if (crashes) await expect.poll(() => nodes[0].of(diary).all(undefined, LONG_DEADLINE)).toHaveProperty('migration');
          await callWithKeys(nodes, diary, boxes, place);
          if (crashes) await writeFile(join(directory, 'cluster.backup'), nodes[2].backup());
        });
      }
    },

    async read(packages, directory) {
      const [diary, boxes] = [versionsOf(packages, false).log as Diary, boxesOf(packages)];
      const parts = [diary, boxes, ...commonPartsOf(packages, READ_AT)];
      const readAndWrite = async (nodes: Nodes): Promise<object> => {
        const outcomes = await Promise.all(PLACES.map((place) => callWithKeys(nodes, diary, boxes, place)));
        const values = await Promise.all(nodes.map((node) => node.of(diary).all(undefined, LONG_DEADLINE)));
        const [value, ...others] = values.map((each) => shown(each));
        expect(others).toEqual([value, value]);
        const box = await nodes[2].of(boxes).Box.state('box', LONG_DEADLINE);
        expect(await callWithKeys(nodes, diary, boxes, 'reopened')).toEqual(['edited', PLACES.length + 1]);
        return { value, box: shown(box), outcomes };
      };
      const contents = await withNodes(packages, { directory, parts, keys }, readAndWrite);

      const { backupCopy, colocated, restoreNode } = packages.core;
      const restored = join(directory, 'restored');
      const plain = packages['storage-file'].fileStorage({ directory: join(restored, 'a') });
      await restoreNode(
        { self: 'a', name: 'restored', cluster: colocated(['a', 'b', 'c']) },
        [backupCopy('cluster.backup', () => createReadStream(join(directory, 'cluster.backup')))],
        keys === undefined ? plain : packages.encryption.encrypted(plain, keys),
        ...parts,
      );
      expect(await withNodes(packages, { directory: restored, name: 'restored', parts, keys }, readAndWrite)).toEqual(contents);
      return contents;
    },
  };
};
