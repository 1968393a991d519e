import { type TransportUnderTest, transportSuite } from '@synod/core/testing';
import type { Transport } from '@synod/core/transport';
import { asyncScheduler } from 'rxjs';
import { describe, it } from 'vitest';
import { DualTransport } from '../../packages/core/src/node/transport-swap/dual-transport.js';
import { sidesOf } from '../../packages/core/src/node/transport-swap/swap-plan.js';
import { natsTransports } from './nats.js';
import { tcpTransports, tlsTransports } from './tcp.js';

/** Members are at `step`, and clients are on the transport that the members do not prefer. */
const swapping = (old: TransportUnderTest, next: TransportUnderTest, step: 1 | 2): TransportUnderTest => ({
  ...(step === 1 ? old : next),
  name: `step ${step} from ${old.name} to ${next.name}`,
  broker: false,
  create: async (setting) => {
    const networks = [await old.create(setting), await next.create(setting)] as const;
    const combine = (self: string, cluster: string, [from, to]: readonly Transport[]): Transport =>
      setting.clients.includes(self)
        ? (step === 1 ? to : from)!
        : new DualTransport(
            { from: from!, to: to!, step, isClient: false, sides: sidesOf(step, false) },
            { self, cluster },
            asyncScheduler,
          );
    return {
      transport: (node, cluster = setting.cluster) =>
        combine(
          node,
          cluster,
          networks.map((each) => each.transport(node, cluster)),
        ),
      newcomer: (node) =>
        combine(
          node,
          setting.cluster,
          networks.map((each) => each.newcomer!(node)),
        ),
      stall: async (node) => {
        const ends = await Promise.all(networks.map((each) => each.stall(node)));
        return async () => void (await Promise.all(ends.map((end) => end())));
      },
      intrude: async (node) => void (await Promise.all(networks.map((each) => each.intrude?.(node)))),
      close: async () => void (await Promise.all(networks.map((each) => each.close()))),
    };
  },
});

transportSuite({ describe, it }, swapping(tcpTransports, tlsTransports, 1));
transportSuite({ describe, it }, swapping(tcpTransports, natsTransports, 2));
