import type { MemoryNetwork } from '@synod/core';
import type { TransportNetwork, TransportSetting } from '@synod/core/testing';
import type { Transport } from '@synod/core/transport';
import { BehaviorSubject, concatMap, EMPTY, first, ReplaySubject, Subject, skip, takeUntil } from 'rxjs';
import { memoryTransports } from '../memory.js';

export const MAX_FRAME_BYTES = 1024 * 1024;

/** The state of the network that a planted bug may use. */
export interface Surroundings extends TransportSetting {
  /** Nodes that do not read their frames. */
  readonly stalled: Set<string>;
  /** The inbound stream of each incarnation of a node, oldest first. */
  readonly inbound: Map<string, Subject<Uint8Array>[]>;
  readonly running: Map<string, Transport>;
  readonly memory: MemoryNetwork;
  /** True while the broker is up and forwards frames. */
  readonly broker: BehaviorSubject<boolean>;
}

/** Returns replacements for members of `sound`, a correct memory transport with a low frame size limit. */
export type Fault = (sound: Transport, node: string, around: Surroundings) => Partial<Transport>;

const limited = (memory: Transport, node: string, { inbound, running, broker }: Surroundings): Transport => {
  const frames = new Subject<Uint8Array>();
  const status = new Subject<Parameters<Parameters<Transport['status$']['subscribe']>[0] & object>[0]>();
  memory.inbound$.subscribe((frame) => frames.next(frame));
  memory.status$.subscribe((event) => status.next(event));
  const away = { status: 'unreachable', at: 'the broker', reason: 'it is away' } as const;
  const stopped = new ReplaySubject<void>();
  broker.pipe(skip(1), takeUntil(stopped)).subscribe((there) => status.next(there ? { status: 'listening', at: 'the broker' } : away));
  inbound.set(node, [...(inbound.get(node) ?? []), frames]);
  const transport: Transport = {
    inbound$: frames,
    status$: status,
    capabilities: { maxFrameBytes: MAX_FRAME_BYTES, clients: true },
    start: () => {
      const begin = () => {
        const started = memory.start();
        running.set(node, transport);
        return started;
      };
      if (broker.value) return begin();
      status.next(away);
      return broker.pipe(first(Boolean), takeUntil(stopped), concatMap(begin));
    },
    send: (to, frame) => {
      if (!broker.value) return false;
      if (frame.length <= MAX_FRAME_BYTES) return memory.send(to, frame);
      if (running.get(node) === transport)
        queueMicrotask(() => status.next({ status: 'dropped', node: to, count: 1, reason: 'too large' }));
      return false;
    },
    broadcast: (frame) => broker.value && frame.length <= MAX_FRAME_BYTES && memory.broadcast?.(frame) === true,
    hearBroadcasts: () => memory.hearBroadcasts?.(),
    stop: () => {
      stopped.next();
      return memory.stop();
    },
    unwrap: () => memory,
    reachedAt: memory.reachedAt,
    reach: (to, at) => memory.reach?.(to, at),
    forget: (to) => memory.forget?.(to),
    identify: (at) => memory.identify?.(at) ?? EMPTY,
  };
  return transport;
};

export const faultyNetwork = async (setting: TransportSetting, fault: Fault): Promise<TransportNetwork> => {
  const sound = await memoryTransports.create(setting);
  const around: Surroundings = {
    ...setting,
    stalled: new Set(),
    inbound: new Map(),
    running: new Map(),
    broker: new BehaviorSubject(true),
    memory: sound.transport(setting.nodes[0] as string).unwrap() as MemoryNetwork,
  };
  const leave = async () => {
    around.broker.next(false);
    return async () => around.broker.next(true);
  };
  const faulty = (memory: Transport, node: string): Transport => {
    const transport = limited(memory, node, around);
    return { ...transport, ...fault(transport, node, around) };
  };
  return {
    ...sound,
    broker: { stall: leave, kill: leave },
    intrude: async (node) => around.inbound.get(node)?.at(-1)?.next(new Uint8Array(1)),
    transport: (node) => faulty(sound.transport(node), node),
    newcomer: (node) => faulty(sound.newcomer?.(node) as Transport, node),
    stall: async (node) => {
      const resume = await sound.stall(node);
      around.stalled.add(node);
      return async () => {
        around.stalled.delete(node);
        await resume();
      };
    },
  };
};
