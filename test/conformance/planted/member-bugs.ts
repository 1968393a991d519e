import type { Transport } from '@synod/core/transport';
import { catchError, EMPTY, from, NEVER, throwError } from 'rxjs';
import type { TransportBug } from './frame-bugs.js';

/** Of members that come, go and move. */
export const memberBugs: readonly TransportBug[] = [
  [
    'takes any text for an address',
    (sound) => ({
      reach: (node, at) => {
        try {
          sound.reach?.(node, at);
        } catch {}
      },
    }),
    ['reports its address, and refuses invalid addresses'],
  ],
  [
    'answers only those that it was told of',
    (sound, _, { nodes, clients }) => {
      const known = new Set([...nodes, ...clients]);
      return {
        reach: (node, at) => {
          sound.reach?.(node, at);
          known.add(node);
        },
        send: (node, frame) => known.has(node) && sound.send(node, frame),
      };
    },
    [
      'answers an unknown node',
      'accepts addresses before it starts',
      'identifies the node at an address, or reports why there is no response',
    ],
  ],
  [
    'loses the addresses that it was told before its start',
    (sound, self, { running }) => ({
      reach: (node, at) => {
        sound.reach?.(node, running.has(self) ? at : 'nowhere');
      },
    }),
    ['accepts addresses before it starts'],
  ],
  [
    'says of every address who was at the first',
    (sound) => {
      let first: ReturnType<NonNullable<Transport['whoIs']>> | undefined;
      return {
        whoIs: (at) => {
          const found = sound.whoIs?.(at) ?? EMPTY;
          return /^[ab]$/.test(at) ? (first ??= found) : found;
        },
      };
    },
    ['identifies the node at an address, or reports why there is no response'],
  ],
  [
    'waits for ever for somebody at an address',
    (sound) => ({
      whoIs: (at) =>
        from(sound.whoIs?.(at) ?? EMPTY).pipe(catchError((error) => (error.code === 'NOBODY_ANSWERS' ? NEVER : throwError(() => error)))),
    }),
    ['identifies the node at an address, or reports why there is no response'],
  ],
  [
    'stays with the first address of a node',
    (sound) => {
      const told = new Set<string>();
      return {
        forget: (node) => {
          sound.forget?.(node);
          told.clear();
        },
        reach: (node, at) => {
          if (!told.has(node)) sound.reach?.(node, at);
          told.add(node);
        },
      };
    },
    ['reaches nodes that have moved, several at once, with frames in flight'],
  ],
  [
    'forgets a node that it is told of twice',
    (sound) => {
      const told = new Set<string>();
      return {
        forget: (node) => {
          sound.forget?.(node);
          told.clear();
        },
        reach: (node, at) => {
          sound.reach?.(node, told.has(node + at) ? 'nowhere' : at);
          told.add(node + at);
        },
      };
    },
    ['answers an unknown node', 'changes nothing when it is given the same address again'],
  ],
  [
    'goes on sending to a node that it forgot',
    () => ({ forget: () => {} }),
    ['sends nothing to a node that it forgot, and reports no status for it'],
  ],
  [
    'keeps what waits for a node that it forgot',
    (sound, _, { running }) => {
      const waiting: [node: string, frame: Uint8Array][] = [];
      return {
        send: (node, frame) => {
          if (!running.has(node) && frame.length === 5) waiting.push([node, frame]);
          else for (const late of waiting.splice(0)) sound.send(...late);
          return sound.send(node, frame);
        },
      };
    },
    ['keeps nothing for a node that it forgot, and answers it when it reconnects'],
  ],
  [
    'never answers again whom it forgot',
    (sound) => {
      const forgotten = new Set<string>();
      return {
        forget: (node) => {
          sound.forget?.(node);
          forgotten.add(node);
        },
        reach: (node, at) => {
          sound.reach?.(node, at);
          forgotten.delete(node);
        },
        send: (node, frame) => !forgotten.has(node) && sound.send(node, frame),
      };
    },
    ['keeps nothing for a node that it forgot, and answers it when it reconnects'],
  ],
];
