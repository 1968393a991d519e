import { MemoryStorage, topology } from '@synod/core';
import { Kind } from '@synod/core/multi-paxos';
import { type Recovered, STORAGE } from '@synod/core/storage';
import { of } from 'rxjs';
import { expect, test } from 'vitest';
import { EncryptedStorage } from '../../../../../../packages/encryption/src/encrypted-storage.js';
import { constantPart } from '../../../../../support/part.js';
import { LedgerCluster, losing, WITH_WITNESS } from './ledger-cluster.js';

const [OLD, NEW] = [1, 2].map((byte) => new Uint8Array(32).fill(byte)) as [Uint8Array, Uint8Array];
const SHORT_LOG = { snapshot: { slots: 8, bytes: 2048 }, tail: 4 };

const write = (cluster: LedgerCluster, count: number, pauseMs = 0): void => {
  const client = cluster.node('a').of(cluster.program('a').group);
  for (let i = 0; i < count; i++) cluster.run(pauseMs).outcome(client.submit$(['note', 1]));
};

test('checkpoints replace the records of a witness and of a replica that no longer confirms, so that their key can be retired', async () => {
  let current = 'old';
  const storages = { a: new MemoryStorage(), b: new MemoryStorage(), w: new MemoryStorage() };
  const encrypted = (id: keyof typeof storages) => ({
    parts: [constantPart(STORAGE, new EncryptedStorage(storages[id], () => ({ current, keys: { old: OLD, new: NEW } })))],
  });
  const cluster = await new LedgerCluster(WITH_WITNESS, SHORT_LOG, 'memory').boot(
    {},
    { a: encrypted('a'), b: encrypted('b'), w: encrypted('w') },
  );
  write(cluster.stop('b').run(2000), 3);
  cluster.deploy('b', 1, { ...encrypted('b'), confirm: false }).run(3000);
  cluster
    .stop('a')
    .deploy('a', 1, { ...encrypted('a'), confirm: false })
    .run(3000);
  current = 'new';
  write(cluster, 200, 50);
  cluster.stop('a', 'b', 'w');
  for (const [node, storage] of Object.entries(storages)) {
    const identity = { cluster: cluster.node(node).status().cluster as string, node, newGeneration: '' };
    const recovered = cluster.outcome(storage.open(identity)) as Recovered;
    const roles = new Map([...recovered.roles].filter(([role]) => /^replicated.(acceptor|learner)/.test(role)));
    const ofGroup = Object.assign(new MemoryStorage(), { open: () => of({ ...recovered, roles }) });
    const opened = cluster.outcome(new EncryptedStorage(ofGroup, { current, keys: { new: NEW } }).open(identity));
    if (opened instanceof Error) throw opened;
    expect(roles.size).toBeGreaterThan(0);
  }
});

test('a replica stops executing while too many slots are unconfirmed, and continues when it learns of their confirmation', async () => {
  let isCutOff = true;
  const lost: readonly string[] = [Kind.confirmationReport, Kind.snapshotOffer];
  const r = { parts: [losing(({ message }) => isCutOff && lost.includes(message.kind))] };
  const cluster = await new LedgerCluster(topology({ a: ['*'], r: ['proposer', 'learner'] }), {}, 'memory').boot({}, { r });
  write(cluster, 33_000);
  const lag = () => (cluster.status('a')?.applied ?? 0) - (cluster.status('r')?.applied ?? 0);
  cluster.run(2000);
  expect(lag()).toBeGreaterThan(200);
  isCutOff = false;
  cluster.runUntil(() => lag() === 0, 3000);
});
