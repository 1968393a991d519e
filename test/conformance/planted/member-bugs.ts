import type { Transport } from '@synod/core/transport';
import { catchError, EMPTY, from, NEVER, throwError } from 'rxjs';
import type { TransportBug } from './frame-bugs.js';

/** Planted bugs in the handling of members that join, leave and move. */
export const memberBugs: readonly TransportBug[] = [
  [
    'accepts any string as an address',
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
    'replies only to known nodes',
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
    'loses addresses that are set before start',
    (sound, self, { running }) => ({
      reach: (node, at) => {
        sound.reach?.(node, running.has(self) ? at : 'nowhere');
      },
    }),
    ['accepts addresses before it starts'],
  ],
  [
    'repeats the result of its first identity probe',
    (sound) => {
      let first: ReturnType<NonNullable<Transport['identify']>> | undefined;
      return {
        identify: (at) => {
          const found = sound.identify?.(at) ?? EMPTY;
          return /^[ab]$/.test(at) ? (first ??= found) : found;
        },
      };
    },
    ['identifies the node at an address, or reports why there is no response'],
  ],
  [
    'never times out an identity probe',
    (sound) => ({
      identify: (at) =>
        from(sound.identify?.(at) ?? EMPTY).pipe(
          catchError((error) => (error.code === 'NOBODY_ANSWERS' ? NEVER : throwError(() => error))),
        ),
    }),
    ['identifies the node at an address, or reports why there is no response'],
  ],
  [
    'ignores the new address of a node',
    (sound) => {
      const seen = new Set<string>();
      return {
        forget: (node) => {
          sound.forget?.(node);
          seen.clear();
        },
        reach: (node, at) => {
          if (!seen.has(node)) sound.reach?.(node, at);
          seen.add(node);
        },
      };
    },
    ['reaches nodes that have moved, several at once, with frames in flight'],
  ],
  [
    'loses an address that is set twice',
    (sound) => {
      const seen = new Set<string>();
      return {
        forget: (node) => {
          sound.forget?.(node);
          seen.clear();
        },
        reach: (node, at) => {
          sound.reach?.(node, seen.has(node + at) ? 'nowhere' : at);
          seen.add(node + at);
        },
      };
    },
    ['answers an unknown node', 'changes nothing when it is given the same address again'],
  ],
  [
    'still sends to a node after forget',
    () => ({ forget: () => {} }),
    ['sends nothing to a node that it forgot, and reports no status for it'],
  ],
  [
    'keeps the queue of a node after forget',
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
    'never replies to a node again after forget',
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
