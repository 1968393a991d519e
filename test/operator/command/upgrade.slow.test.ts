import { group, MemoryStorage, memoryStorage, memoryTransport, multiPaxos } from '@synod/core';
import { operator } from '@synod/operator';
import { expect, onTestFinished, test, vi } from 'vitest';
import { endLegacyFormat, writeLegacyFormat } from '../../support/legacy-format.js';
import { RealTimeNodes } from '../../support/real-time-nodes.js';
import { called } from '../command.js';
import { counter } from '../nodes.js';

/** Three nodes whose group is in `format`. `restart` lifts that limit from a node's program. */
const nodesIn = async (format: number) => {
  const urls = new Map<string, string>();
  const nodes = new RealTimeNodes({
    parts: (self, network) => [
      memoryTransport(network),
      operator({ listen: '127.0.0.1:0', listening: (url) => void urls.set(self, url.replace('http://', '')) }),
    ],
  });
  const storages = new Map(nodes.ids.map((id) => [id, new MemoryStorage()]));
  const start = (id: string, part = group('counters', multiPaxos(), counter)) => nodes.start(id, memoryStorage(storages.get(id)), part);
  const limited = group('counters', multiPaxos({ format: 11 }), counter);
  await Promise.all(nodes.ids.map((id) => start(id, limited)));
  await nodes.node('a').of(limited).submit(1, { deadline: 60_000 });
  const formats = () => nodes.ids.map((id) => nodes.node(id).status().groups.counters?.format);
  const restart = async (...ids: readonly string[]): Promise<void> => {
    for (const id of ids) {
      await nodes.node(id).stop();
      await start(id);
    }
    await expect.poll(formats).toEqual([format, format, format]);
  };
  await restart();
  return { nodes, start, restart, formats, synod: (...words: string[]) => called(...words, '--at', urls.get('a') as string) };
};

test('synod why says what the switch waits for, and synod upgrade switches after a confirmation', async () => {
  const { restart, formats, synod } = await nodesIn(11);
  await restart('a');
  vi.stubEnv('SYNOD_HOLD_FORMAT', '1');
  onTestFinished(() => void vi.unstubAllEnvs());
  await restart('b');
  const why = async (): Promise<string> => (await synod('why')).out.replace(/\s+/g, ' ');
  await expect
    .poll(why)
    .toMatch(
      /waits for the removal of SYNOD_HOLD_FORMAT on b; and for the removal of the "format" option on c; and for every member to have run for an hour/,
    );
  expect(await synod('upgrade', '--yes')).toMatchObject({ exit: 1, errors: expect.stringContaining('remove the "format" option on c') });

  await restart('c');
  expect(await synod('upgrade')).toMatchObject({ exit: 2, errors: expect.stringContaining('Synod 0.14 can no longer open the data') });
  expect(formats()).toEqual([11, 11, 11]);
  expect(await synod('upgrade', '--yes')).toMatchObject({ exit: 0, out: 'switched group counters to the newest log format\n' });
  await expect.poll(formats).toEqual([12, 12, 12]);
  expect(await synod('upgrade')).toMatchObject({ exit: 0, out: 'there is nothing to switch\n' });
  expect(await why()).not.toContain('log format');
});

test('synod why names the members for which a legacy log waits, and synod upgrade refers to it', async () => {
  writeLegacyFormat(9);
  const { nodes, start, synod } = await nodesIn(9);
  for (const id of nodes.ids) await nodes.node(id).stop();
  endLegacyFormat();
  await Promise.all([start('a'), start('b')]);
  await expect
    .poll(async () => (await synod('why')).out.replace(/\s+/g, ' '))
    .toMatch(
      /No group runs on a and b until c does.*Start every member with this release.*remove it under that release, or restore a backup/,
    );
  expect(await synod('upgrade', '--yes')).toMatchObject({ exit: 1, errors: expect.stringContaining('run "synod why"') });
});
