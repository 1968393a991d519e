import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { clientDeploymentIn } from '../../packages/run/src/client-settings.js';
import { authority } from '../support/certificates.js';

const SYNOD_PEERS = 'a=shop-a:7101,b=shop-b:7101';
const nameWith = (env: Record<string, string>): string => clientDeploymentIn({ SYNOD_PEERS, ...env }).settings.self;

test("a client takes its name from SYNOD_NODE, unless that is a member's", () => {
  expect(nameWith({ SYNOD_NODE: 'web' })).toBe('web');
  expect(nameWith({ SYNOD_NODE: 'b' })).toBe('client');
  expect(nameWith({ SYNOD_NODE: 'd', SYNOD_ADDRESS: 'shop-d:7101' })).toBe('client');
});

test("without SYNOD_NODE, a client has the name in its certificate, which must not be a member's", async () => {
  const [directory, ca] = [mkdtempSync(join(tmpdir(), 'synod-')), await authority()];
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const nameFor = async (host: string): Promise<string> => {
    const SYNOD_TLS_CERT = join(directory, 'cert.pem');
    writeFileSync(SYNOD_TLS_CERT, (await ca.issue(host, 'both', [{ type: 2, value: host }])).certificate);
    return nameWith({ SYNOD_TLS_CERT });
  };
  expect(await nameFor('web')).toBe('web');
  expect(await nameFor('worker.shop.svc')).toBe('worker');
  expect(await nameFor('*.shop.svc')).toBe('client');
  await expect(nameFor('b')).rejects.toThrow('the certificate of member b');
});
