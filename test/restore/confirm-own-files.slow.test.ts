import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { colocated, group, memoryTransport, multiPaxos, type RestoreOptions, restoreNode, stateMachine } from '@synod/core';
import { fileCopy, fileStorage } from '@synod/storage-file';
import { expect, onTestFinished, test, vi } from 'vitest';
import { deploymentIn } from '../../packages/run/src/node-settings.js';
import { restoreProgramIfRequested } from '../../packages/run/src/restore-program.js';
import { directory } from '../support/machine.js';
import { RealTimeNodes } from '../support/real-time-nodes.js';
import { LONG_DEADLINE } from '../support/single-node.js';

/** A text whose file is read only in `restore`, so that a new instance reports 0 bytes. */
const textIn = (place: string, name: string) =>
  group(
    name,
    multiPaxos(),
    stateMachine<string, string, undefined, string>(() => {
      const file = join(place, name);
      let text = '';
      return {
        apply: (next) => (text = next),
        query: () => text,
        snapshot: () => [Buffer.from(JSON.stringify({ text }))],
        restore: (chunks) => {
          text = JSON.parse(Buffer.concat([...chunks]).toString()).text ?? readFileSync(file, 'utf8');
        },
        onDisk: {
          checkpoint: () => {
            writeFileSync(file, text);
            return [Buffer.from('{}')];
          },
          saved: () => {},
          bytes: () => text.length,
          close: () => {},
        },
      };
    }),
  );

/** Runs and stops a node with the groups `filled` and `drained`. Their files stay in place. */
const setUp = async () => {
  const place = await directory();
  const groups = [textIn(place, 'filled'), textIn(place, 'drained')] as const;
  const start = (name: string, directory: string) =>
    new RealTimeNodes({ name, ids: ['a'], parts: (_, network) => [memoryTransport(network), fileStorage({ directory }), ...groups] }).start(
      'a',
    );
  const [source, target] = [join(place, 'old'), join(place, 'new')];
  const old = await start('old', source);
  for (const each of groups) await old.of(each).submit('tea', LONG_DEADLINE);
  await old.of(groups[1]).submit('', LONG_DEADLINE);
  await old.stop();
  const textsIn = async (directory: string) => {
    const node = await start('new', directory);
    return Promise.all(groups.map((each) => node.of(each).query(undefined, LONG_DEADLINE)));
  };
  return { groups, source, target, textsIn };
};

const refusal = (advice: string) => ({ code: 'STATE_LOST', message: expect.stringContaining(advice) });

test('each group whose own files report 0 bytes needs its own confirmation', async () => {
  const { groups, source, target, textsIn } = await setUp();
  const common = { self: 'a', name: 'new', cluster: colocated(['a']), confirm: () => true };
  const restore = (options: Partial<RestoreOptions>) =>
    restoreNode({ ...common, ...options }, [fileCopy({ directory: source })], fileStorage({ directory: target }), ...groups);
  await expect(restore({})).rejects.toMatchObject(refusal("confirmOwnFiles: ['filled']"));
  await expect(restore({ confirmOwnFiles: ['filled'] })).rejects.toMatchObject(refusal("confirmOwnFiles: ['drained']"));
  for (const confirmOwnFiles of [['filled', 'draind'], 'filled,drained', true] as string[][])
    await expect(restore({ confirmOwnFiles })).rejects.toMatchObject({ code: 'BAD_OPTION' });
  await restore({ confirmOwnFiles: ['filled', 'drained'] });
  expect(await textsIn(target)).toEqual(['tea', '']);
});

test('SYNOD_RESTORE_OWN_FILES confirms them, and SYNOD_RESTORE_CONFIRM does not', async () => {
  const { groups, source, target, textsIn } = await setUp();
  const log = vi.spyOn(console, 'log').mockReturnValue();
  onTestFinished(() => log.mockRestore());
  const env = { SYNOD_CLUSTER: 'new', SYNOD_NODE: 'a', SYNOD_PEERS: 'a', SYNOD_DATA: target, SYNOD_RESTORE: source };
  const deployment = deploymentIn(env);
  const restore = (variables: object) => restoreProgramIfRequested(deployment, { ...env, ...variables }, groups);
  await expect(restore({ SYNOD_RESTORE_CONFIRM: 'new' })).rejects.toThrow('SYNOD_RESTORE_OWN_FILES=filled');
  await restore({ SYNOD_RESTORE_OWN_FILES: 'filled, drained' });
  expect(await textsIn(deployment.settings.directory)).toEqual(['tea', '']);
});
