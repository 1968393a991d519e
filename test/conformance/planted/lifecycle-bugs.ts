import { ConfigurationError, type MemoryNetwork, SynodError } from '@synod/core';
import { EMPTY, filter, lastValueFrom, NEVER, type Observable, skip } from 'rxjs';
import type { TransportBug } from './frame-bugs.js';

const asked = new WeakMap<MemoryNetwork, Set<string>>();

/** Returns the pairs of a client and a node that the client has sent a frame to. */
const askedIn = (network: MemoryNetwork): Set<string> => {
  const found = asked.get(network) ?? new Set();
  asked.set(network, found);
  return found;
};

/** Planted bugs in start and stop, and in the handling of peers, clients and brokers that restart. */
export const lifecycleBugs: readonly TransportBug[] = [
  [
    'throws in send after stop',
    (sound) => {
      let stopped = false;
      return {
        stop: () => {
          stopped = true;
          return sound.stop();
        },
        send: (node, frame) => {
          if (stopped) throw new Error('stopped');
          return sound.send(node, frame);
        },
      };
    },
    [
      'accepts no frame before start and after stop',
      'releases its address if it is stopped while it starts',
      'stops under load, and nothing arrives afterwards',
    ],
  ],
  [
    'accepts frames before it is started',
    (sound, self, { running }) => ({ send: (node, frame) => sound.send(node, frame) || !running.has(self) }),
    ['accepts no frame before start and after stop'],
  ],
  [
    'throws a generic error when it is started twice',
    (sound) => {
      let started = false;
      return {
        start: () => {
          if (started) throw new Error('started');
          started = true;
          return sound.start();
        },
      };
    },
    ['may be started twice: the second start changes nothing', 'may be stopped before it was started, and is never started again'],
  ],
  [
    'hangs in a second stop',
    (sound) => {
      let stopped = false;
      return {
        stop: () => {
          if (stopped) return NEVER;
          stopped = true;
          return sound.stop();
        },
      };
    },
    ['may be stopped twice'],
  ],
  [
    'can be started after stop',
    (sound) => {
      let stopped = false;
      return {
        stop: () => {
          stopped = true;
          return sound.stop();
        },
        start: () => (stopped ? EMPTY : sound.start()),
      };
    },
    ['may be stopped before it was started, and is never started again'],
  ],
  [
    'completes a pending start after stop',
    (sound) => {
      let starting = false;
      return {
        start: async () => {
          starting = true;
          await new Promise((done) => setTimeout(done, 0));
          starting = false;
          await lastValueFrom(sound.start() as Observable<never>, { defaultValue: undefined });
        },
        stop: () => (starting ? EMPTY : sound.stop()),
      };
    },
    ['releases its address if it is stopped while it starts'],
  ],
  [
    'displaces a running node with the same name',
    (sound, self, { memory }) => ({
      start: () => {
        if (memory.find(self) !== sound.unwrap()) memory.leave(self);
        return sound.start();
      },
    }),
    ['refuses a second node of the same name while the first is up, and the first keeps working'],
  ],
  [
    'refuses a duplicate node with a generic error',
    (sound) => ({
      start: () => {
        try {
          return sound.start();
        } catch (error) {
          throw error instanceof ConfigurationError ? new Error(error.message) : error;
        }
      },
    }),
    ['refuses a second node of the same name while the first is up, and the first keeps working'],
  ],
  [
    'hangs in stop while frames are queued for absent peers',
    (sound, _, { running, stalled }) => {
      let waiting = 0;
      return {
        send: (node, frame) => {
          if (!running.has(node) && !stalled.has(node)) waiting++;
          return sound.send(node, frame);
        },
        stop: () => (waiting > 100 ? NEVER : sound.stop()),
      };
    },
    ['stops at once while frames wait for peers that are absent'],
  ],
  [
    'hangs in stop under load',
    (sound) => {
      let sent = 0;
      return {
        send: (node, frame) => {
          if (frame.length === 2_000) sent++;
          return sound.send(node, frame);
        },
        stop: () => (sent > 0 ? NEVER : sound.stop()),
      };
    },
    ['stops under load, and nothing arrives afterwards'],
  ],
  [
    'never retries a peer that was absent at first',
    (sound, self, { nodes, running }) => {
      const given = new Set<string>();
      return {
        send: (node, frame) => {
          if (nodes.length === 3 && self === 'a' && frame.length === 100 && !running.has(node)) given.add(node);
          return !given.has(node) && sound.send(node, frame);
        },
      };
    },
    ['starts while its peers are absent, and reaches them once they start'],
  ],
  [
    'also delivers frames to earlier incarnations',
    (sound, self, { inbound }) => {
      const earlier = inbound.get(self)?.at(-2);
      sound.inbound$.subscribe((frame) => earlier?.next(frame));
      return {};
    },
    ['accepts no frame before start and after stop', 'reaches every new incarnation of a peer'],
  ],
  [
    'lets a stalled peer block other peers',
    (sound, _, { stalled }) => {
      let blocked = false;
      return {
        send: (node, frame) => {
          const taken = !blocked && sound.send(node, frame);
          if (!taken && stalled.has(node)) blocked = true;
          return taken;
        },
      };
    },
    ['keeps a bounded queue for a peer that reads nothing, and delays no other peer'],
  ],
  [
    'queues without limit for a stalled peer',
    (sound, _, { stalled }) => ({ send: (node, frame) => stalled.has(node) || sound.send(node, frame) }),
    ['keeps a bounded queue for a peer that reads nothing, and delays no other peer'],
  ],
  [
    'sends each reply to all clients',
    (sound, _, { clients }) => ({
      send: (node, frame) =>
        clients.includes(node) ? clients.map((client) => sound.send(client, frame)).includes(true) : sound.send(node, frame),
    }),
    ['accepts a client without a port, and delivers replies to it'],
  ],
  [
    'reaches a client only after a frame from it',
    (sound, self, { clients, memory }) => ({
      send: (node, frame) => {
        if (clients.includes(self)) askedIn(memory).add(`${self} ${node}`);
        return (!clients.includes(node) || askedIn(memory).has(`${node} ${self}`)) && sound.send(node, frame);
      },
    }),
    ['delivers replies to a client from a node that it has not contacted'],
  ],
  [
    'never reconnects to its broker',
    (sound, _, { broker }) => {
      let lost = false;
      broker.pipe(skip(1)).subscribe(() => {
        lost = true;
      });
      return { send: (node, frame) => !lost && sound.send(node, frame) };
    },
    [
      'reports that its broker has exited, and resumes once it is back',
      'reports that its broker hangs, and resumes once the broker does',
      'delays its start while its broker is absent, and reports that',
      'keeps a bounded queue while its broker hangs',
      'stops while its broker hangs',
    ],
  ],
  [
    'does not report the loss of its broker',
    (sound, _, { broker }) => {
      let there = broker.value;
      broker.subscribe((value) => queueMicrotask(() => (there = value)));
      return { status$: sound.status$.pipe(filter(({ status }) => status !== 'unreachable' || !there)) };
    },
    ['reports that its broker has exited, and resumes once it is back', 'reports that its broker hangs, and resumes once the broker does'],
  ],
  [
    'fails to start while its broker is down',
    (sound, _, { broker }) => ({
      start: () => {
        if (!broker.value) throw new SynodError('CONNECT_FAILED', 'the broker is not there');
        return sound.start();
      },
    }),
    ['delays its start while its broker is absent, and reports that', 'stops while its start waits for its broker'],
  ],
  [
    'hangs in stop while its broker is down',
    (sound, _, { broker }) => ({ stop: () => (broker.value ? sound.stop() : NEVER) }),
    ['stops while its start waits for its broker', 'stops while its broker hangs'],
  ],
];
