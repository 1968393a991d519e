import { VirtualScheduler } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { HostSession } from '../../../packages/durable-actors/src/claims/host-session.js';
import { type RuntimeContext, TICK_MS } from '../../../packages/durable-actors/src/context/runtime-context.js';

const LEASE_MS = 4000;

test('a log that is slower than the renewals gets at most those of one lease', () => {
  const scheduler = new VirtualScheduler();
  const pending: (() => void)[] = [];
  const sessions = new Map([['p.0', { id: 'p.0', node: 'a', commands: 0, status: 'active' }]]);
  const context = {
    scheduler,
    self: 'a',
    options: { leaseTimeout: LEASE_MS },
    directory: { processId: 'p' },
    replica: { tables: { appliedCommands: 0, hosts: { sessions, sessionOn: () => undefined } } },
    store: {
      barrierCounts: { started: 0, ended: 0 },
      useSession() {},
      queueOperation: ({ kind }: { kind: string }, _bytes: number, onEnd: () => void) => kind === 'renew' && pending.push(onEnd),
    },
  };
  const session = new HostSession(context as unknown as RuntimeContext, { onEnd() {}, onStall() {} }, undefined);
  session.addClaim();
  for (let tick = 1; tick <= 300; tick++) {
    scheduler.runUntil(tick * TICK_MS);
    if (tick % 8 === 0) pending.shift()?.();
    session.tick(new Set(), false);
  }
  expect(pending).toHaveLength(14);
});
