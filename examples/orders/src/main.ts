import { mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { freePlaces, onStage } from '@synod/example-processes';
import { colocated, logger, silentLogger, startNode } from 'synod';
import { tcpTransport } from 'synod/transport-tcp';
import type { Report, Settings } from './node.ts';
import { shop } from './order.ts';

const NODES = ['a', 'b', 'c'];
const STEP_TIMEOUT_MS = 120_000;

await onStage(STEP_TIMEOUT_MS, async ({ directory, start, tell: print }) => {
  const peers = Object.fromEntries(Object.entries((await freePlaces(NODES)).peers).map(([id, url]) => [id, new URL(url).host]));
  await mkdir(join(directory, 'charges'));
  const children = NODES.map((self) => {
    const child = start<Report>(self, new URL('node.ts', import.meta.url), { self, peers, directory } satisfies Settings, (report) => {
      if (report.is !== 'charging') return;
      print(`node ${self} charges with idempotency key ${report.idempotencyKey}`);
      if (!report.isFirst) return;
      print(`kill -9 node ${self}`);
      void child.kill();
    });
    return child;
  });
  await Promise.all(children.map((child) => child.hears('running')));

  const client = await startNode({ self: 'web', cluster: colocated(NODES) }, tcpTransport({ peers }), logger(silentLogger), shop);
  const { Order } = client.of(shop);
  const options = { deadline: STEP_TIMEOUT_MS };
  /** Resolves when an order has been paid or has expired. */
  const ended = (key: string): Promise<void> =>
    new Promise((resolve, reject) => {
      Order.state$(key).subscribe({
        next: (state) => {
          if (state !== undefined) print(`order ${key} is ${state.status}`);
          if (state?.status === 'paid' || state?.status === 'expired') resolve();
        },
        error: reject,
      });
    });

  await Order('o-1', options).place(25, 3_600_000);
  await Order('o-2', options).place(40, 2000);
  const ends = [ended('o-1'), ended('o-2')];
  await Order('o-1', options).pay();
  await Promise.all(ends);
  print(`charges at the payment provider: ${(await readdir(join(directory, 'charges'))).length}`);
  await client.stop();
});
