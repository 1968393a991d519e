import type { Actor, Envelope, LogClient, Topology } from '@synod/core';
import { PROTOCOL } from '@synod/core/consensus';
import { wrapProtocol } from '@synod/core/internal';
import type { NodeParts } from '@synod/core/simulation';
import { ContainerModule } from 'inversify';
import { concatMap, filter, groupBy, map, mergeMap, type Observable, of, timer } from 'rxjs';
import { packetCodec } from '../../../../packages/durable-actors/dist/wire/packet-codec.js';

/** Longer than a client node waits for a silent host. */
const STALL_MS = 800;

/** Hides the other members from a node's actors, so that it believes that it owns all of them. */
export const ignoringMembers =
  (placed: Topology) =>
  (actor: Actor): Actor =>
  (mailbox$, context) =>
    actor(mailbox$.pipe(filter(({ from }) => !placed.nodes.includes(context.self.node) || !placed.nodes.includes(from.node))), context);

/** Delays some writes of client nodes, and the packets that follow them, so that a first attempt runs after its retry elsewhere. */
export const stallingClients =
  (placed: Topology, { random }: NodeParts) =>
  (actor: Actor): Actor =>
  (mailbox$, context) => {
    const stall = (packet: Envelope): Observable<Envelope> => {
      const { items } = packetCodec.decode((packet.message as unknown as { bytes: Uint8Array }).bytes);
      const requests = items.filter((item) => item.kind === 'request');
      const hasFirstAttempt = requests.some(({ incarnation }) => incarnation !== undefined);
      const hasWrite = requests.some(({ method }) => /^(pay|addSlowly)/.test(method));
      const stalls = !placed.nodes.includes(packet.from.node) && hasFirstAttempt && hasWrite && random.chance(500);
      return stalls ? timer(STALL_MS, context.scheduler).pipe(map(() => packet)) : of(packet);
    };
    const packets$ = mailbox$.pipe(
      groupBy(({ from }) => from.node),
      mergeMap((link$) => link$.pipe(concatMap(stall))),
    );
    return actor(packets$, context);
  };

/** Makes some of a host's commands time out early, although they may still reach the log. The real timeout is longer than most histories. */
export const timingOutCommands = ({ random }: NodeParts, isActive: () => boolean): ContainerModule =>
  new ContainerModule(({ onActivation }) =>
    onActivation(PROTOCOL, (_context, protocol) => {
      const client: typeof protocol.client = (port) => {
        const log = protocol.client(port) as LogClient<unknown, unknown, unknown, unknown>;
        const submit$ = log.submit$.bind(log);
        log.submit$ = (command, options) =>
          submit$(command, isActive() && random.chance(20) ? { deadline: random.between(1, 5) } : options);
        return log;
      };
      return wrapProtocol(protocol, { client });
    }),
  );
