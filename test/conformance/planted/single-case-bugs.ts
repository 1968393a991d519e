import type { Transport, TransportStatus } from '@synod/core/transport';
import { EMPTY, filter, map, merge, NEVER, Subject, take, takeWhile } from 'rxjs';
import type { Fault } from './faulty-network.js';

/** Returns the text of a frame's first bytes. */
const textOf = (frame: Uint8Array): string => new TextDecoder().decode(frame.subarray(0, 64));

/** Planted bugs that are run against one conformance case only, with that case's title and the message with which it must fail. */
export const singleCaseBugs: readonly (readonly [bug: string, fault: Fault, title: string, message: string])[] = [
  [
    'stops receiving after ten frames',
    (sound) => ({ inbound$: sound.inbound$.pipe(take(10)) }),
    'carries frames between two nodes, both ways',
    'receives a frame from',
  ],
  [
    'delivers frames during send',
    (_, __, { inbound }) => ({
      send: (node, frame) => {
        inbound.get(node)?.at(-1)?.next(frame);
        return true;
      },
    }),
    'never delivers a frame during the call of send',
    'before send had returned',
  ],
  [
    'reports one early drop, and none for frames over its limit',
    (sound) => ({
      status$: merge(
        [{ status: 'dropped', node: 'b', count: 1, reason: 'not connected' } as const],
        sound.status$.pipe(filter(({ status }) => status !== 'dropped')),
      ),
    }),
    'drops a frame over its limit at once, reports that, and carries the next',
    'counted as dropped',
  ],
  [
    'stops delivering once a subscriber has thrown',
    (sound) => {
      let isBroken = false;
      const subscribe = (next: (frame: Uint8Array) => void) =>
        sound.inbound$.subscribe((frame) => {
          try {
            if (!isBroken) next(frame);
          } catch {
            isBroken = true;
          }
        });
      return { inbound$: { subscribe } as Transport['inbound$'] };
    },
    'keeps working when a subscriber of inbound$ throws',
    'even if a subscriber throws',
  ],
  [
    'reports a status after stop',
    (sound, self, { inbound }) => {
      const late = new Subject<TransportStatus>();
      return {
        status$: merge(sound.status$, late),
        stop: () => {
          const next = () => late.next({ status: 'connected', node: 'b' });
          if (self === 'a') inbound.get('b')?.at(-1)?.subscribe(next);
          return sound.stop();
        },
      };
    },
    'accepts no frame before start and after stop',
    'no status is reported',
  ],
  [
    'never ends a start that was stopped',
    () => ({ start: () => NEVER }),
    'releases its address if it is stopped while it starts',
    'stopped meanwhile ends',
  ],
  ['never reports a peer', () => ({}), 'reports when a peer connects and disconnects', 'reported as connected'],
  [
    'stops receiving after garbage',
    (sound) => ({ inbound$: sound.inbound$.pipe(takeWhile(({ length }) => length > 1)) }),
    'keeps working after an unknown sender sent garbage',
    'after an unknown sender sent garbage',
  ],
  [
    'gives up on a node that a client did not reach at first',
    (sound, _, { running }) => {
      const absent = new Set<string>();
      return { send: (node, frame) => !(running.has(node) ? absent : absent.add(node)).has(node) && sound.send(node, frame) };
    },
    'accepts a client that started before the nodes',
    'a client that came first',
  ],
  [
    'serves only the first incarnation of a client',
    (sound, _, { inbound }) => ({ send: (node, frame) => inbound.get(node)?.length === 1 && sound.send(node, frame) }),
    'lets a client reconnect under its name, and keeps working without it',
    'incarnation 2 of a client',
  ],
  [
    'reaches only the first incarnation of a node',
    (sound, _, { inbound }) => ({ send: (node, frame) => inbound.get(node)?.length === 1 && sound.send(node, frame) }),
    'lets a client reach a node that starts again',
    'incarnation 2 of a node',
  ],
  [
    'completes its start without its broker',
    (sound, _, { broker }) => ({
      start: () => {
        const started = sound.start();
        return broker.value ? started : EMPTY;
      },
    }),
    'delays its start while its broker is absent, and reports that',
    'start completed while the broker was absent',
  ],
  [
    'queues without limit while its broker hangs',
    (sound, _, { broker }) => ({ send: (node, frame) => !broker.value || sound.send(node, frame) }),
    'keeps a bounded queue while its broker hangs',
    'must be bounded',
  ],
  [
    'delivers only the text frames of tests',
    (sound) => ({ inbound$: sound.inbound$.pipe(map((frame) => new TextEncoder().encode(textOf(frame)))) }),
    'carries a deployment of three nodes, one of which starts again',
    'no leader accepted',
  ],
  [
    'lets a node of another deployment displace a member',
    (sound, self, { running }) => ({ send: (node, frame) => (self === 'c' || !running.has('c')) && sound.send(node, frame) }),
    'isolates a deployment from a node of another deployment',
    'no leader accepted',
  ],
];
