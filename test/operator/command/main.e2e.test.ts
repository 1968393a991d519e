import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { VERSION } from '@synod/core';
import { expect, test } from 'vitest';
import { directory, freePorts } from '../../support/machine.js';
import { synod } from '../command.js';
import { threeNodes } from '../nodes.js';
import { truncatingServer } from '../truncating-server.js';

test('--version prints the package version and the build', async () => {
  const { version } = JSON.parse(readFileSync(new URL('../../../packages/core/package.json', import.meta.url), 'utf8'));
  expect(VERSION.replace(/\+.*/, '')).toBe(version);
  expect((await synod(['--version'])).out).toMatch(/^\d+\.\d+\.\d+\+(\d{8}T\d{4}\.)?[0-9a-f]{7}\n$/);
});

test('an unreachable node exits with 3, and prints the remedy to stderr', async () => {
  const at = `127.0.0.1:${(await freePorts(1))[0]}`;
  expect(await synod(['why', '--at', at])).toEqual({
    exit: 3,
    out: '',
    errors: expect.stringContaining(`synod: no response from ${at}: nothing listens there. Start the nodes`),
  });
});

test('status --watch polls each second until it is interrupted, and then exits with 0', async () => {
  const { at } = await threeNodes();
  const { exit, out } = await synod(['status', '--watch', '--at', at()], (seen, interrupt) => {
    if (seen.split('NODE').length > 2) interrupt();
  });
  expect([exit, out.split('NODE').length > 2]).toEqual([0, true]);
});

test('interrupting a pending membership change reports that the change continues', async () => {
  const { at, node } = await threeNodes();
  const args = ['members', 'add', 'd', '--at', at()];
  const { exit, out, errors } = await synod(args, (_, interrupt) => interrupt());
  expect([exit, out]).toEqual([1, expect.stringMatching(/^group counters: /)]);
  expect(errors).toMatch(/^synod: interrupted\. The change continues/);
  expect(Object.values(['a', 'b', 'c'].map((id) => node(id).status().groups.counters?.change)).join()).toContain('d');
});

test('a backup that is interrupted leaves nothing behind, and reports the interruption', async () => {
  const where = await directory();
  const half = expect.poll(() => readdirSync(where), { timeout: 60_000 }).toEqual([expect.stringMatching(/^last\..+\.part$/)]);
  const { exit, errors } = await synod(['backup', join(where, 'last'), '--at', await truncatingServer(false)], undefined, half);
  expect([exit, errors]).toEqual([1, 'synod: no backup was made: it was interrupted; existing files are unchanged\n']);
  expect(readdirSync(where)).toEqual([]);
});
