import { colocated, memoryStorage, startNode, swapTransport } from '@synod/core';
import { defineTransport, TRANSPORT, type Transport, type TransportStatus } from '@synod/core/transport';
import { ContainerModule } from 'inversify';
import { NEVER, Subject } from 'rxjs';
import { afterEach, expect, test, vi } from 'vitest';
import { counters } from '../../support/counters.js';

afterEach(() => void vi.unstubAllEnvs());

/** A transport without peers, which shows its address only when it starts: in a status, or as `reachedAt`. */
const handWritten = (at: string, shownAs: 'status' | 'reachedAt', members: Partial<Transport> = {}): ContainerModule => {
  const status$ = new Subject<TransportStatus>();
  const transport: Transport = {
    kind: 'hand-written',
    inbound$: NEVER,
    status$,
    capabilities: { maxFrameBytes: 4 << 20 },
    start: async () => (shownAs === 'status' ? status$.next({ status: 'listening', at }) : Object.assign(transport, { reachedAt: at })),
    send: () => false,
    stop: async () => {},
    unwrap: () => undefined,
    ...members,
  };
  return new ContainerModule(({ bind }) => void bind(TRANSPORT).toConstantValue(transport));
};

const outcomeWith = (transport: ContainerModule): Promise<string> =>
  startNode({ self: 'a', cluster: colocated(['a']) }, transport, memoryStorage(), counters).then(
    (node) => node.stop().then(() => 'started'),
    ({ code }) => code,
  );

test.each(['status', 'reachedAt'] as const)(
  'a hand-written transport beyond loopback needs credentials or the opt-out (%s)',
  async (shownAs) => {
    expect(await outcomeWith(handWritten('127.0.0.1:7101', shownAs))).toBe('started');
    expect(await outcomeWith(handWritten('0.0.0.0:7101', shownAs))).toBe('NO_CREDENTIALS');
    expect(await outcomeWith(handWritten('0.0.0.0:7101', shownAs, { isAuthenticated: true }))).toBe('started');
    vi.stubEnv('SYNOD_INSECURE', 'peer');
    expect(await outcomeWith(handWritten('0.0.0.0:7101', shownAs))).toBe('started');
  },
);

test('a node with a secret does not open a hand-written transport that admits anyone, also in a swap', async () => {
  vi.stubEnv('SYNOD_SECRET', '0123456789abcdef'.repeat(2));
  const start = vi.fn(async () => {});
  const to = handWritten('127.0.0.1:7101', 'status', { start });
  const from = defineTransport(() => ({ kind: 'test', isAuthenticated: true, open() {}, send() {}, close() {} }));
  expect([await outcomeWith(to), await outcomeWith(swapTransport({ from, to, step: 1 }))]).toEqual(['NO_CREDENTIALS', 'NO_CREDENTIALS']);
  expect(start).not.toHaveBeenCalled();
});
