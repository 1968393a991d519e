import { decorate } from '@synod/core';
import type { Effect } from '@synod/core/consensus';
import { transcriptOf } from '@synod/core/internal';
import { always, type NodeParts } from '@synod/core/simulation';
import { multiPaxosPhrases, type TracedEvent } from '@synod/core/tracing';
import { map } from 'rxjs';
import { expect, test } from 'vitest';
import { story } from '../../packages/core/src/tracing/transcript.js';
import { cluster } from './cluster.js';

/** Cluster bootstrap and client traffic are omitted from the transcript. */
const RULES: readonly string[] = ['stand', 'lead', 'promise', 'vote', 'choose', 'apply'];
const MESSAGES: readonly string[] = ['probe', 'probed', 'prepare', 'promise', 'nack', 'accept', 'accepted', 'reply'];

/** All messages and disk operations take a fixed time, so that only the protocol determines the order of events. */
const EVEN = {
  network: { delay: always(1), late: always(1), loss: 0, duplication: 0, reordering: 0 },
  disk: { name: always(0.1), read: always(0.1), write: always(0.1), sync: always(0.5) },
};

/** The extra delay in ms before each node campaigns: a is first, then b, and c much later. */
const PATIENCE: Readonly<Record<string, number>> = { a: 0, b: 1000, c: 10_000 };

const laterBy = (ms: number, effect: Effect): Effect =>
  effect.effect === 'startTimer' && effect.name === 'election' ? { ...effect, delay: effect.delay + ms } : effect;

const tellStory = (seed: number): string => {
  const inTurn = ({ id }: NodeParts) => [
    decorate(
      'leader',
      (actor) => (mailbox$, context) => actor(mailbox$, context).pipe(map((effect) => laterBy(PATIENCE[id] ?? 0, effect))),
    ),
  ];
  const { world, clients, leaders } = cluster({ seed, parts: inTurn, ...EVEN });
  const events: TracedEvent[] = [];
  world.trace.sink = (event) => events.push(event);
  world.boot();
  expect(world.runUntil(() => leaders().includes('a'), 5000)).toBe(true);
  // Wait until the messages of the election have been delivered.
  world.runFor(20);
  const client = clients({ clients: 0 });
  client.invokeOnce('a');
  expect(world.runUntil(() => client.pending === 0, 1000, 0.1)).toBe(true);
  // No other node has learned yet that the command is chosen.
  world.crash('a');
  expect(world.runUntil(() => leaders().includes('b'), 5000)).toBe(true);
  world.runFor(20);
  const reported = story(multiPaxosPhrases);
  const matters = ({ event, role, message }: TracedEvent): boolean =>
    message === undefined ? role === undefined || RULES.includes(event) : MESSAGES.includes((message as { kind: string }).kind);
  const shows = (event: TracedEvent): boolean => reported(event) && matters(event);
  const lines = transcriptOf(events, { phrasebook: multiPaxosPhrases, shows });
  // Times are omitted, because timeouts are random.
  return `${lines.map((line) => line.slice(12)).join('\n')}\n`;
};

/**
 * The snapshot file is meant to be read as text. After an intended protocol change, `npx vitest run test/simulation/story.test.ts -u`
 * rewrites it. Review the diff before you commit it.
 */
test('the transcript shows an election, a command, the crash of the leader, and the recovery of the command by the next leader', async () => {
  const expected = tellStory(1);
  await expect(expected).toMatchFileSnapshot('story.txt');
  // The transcript does not depend on the seed.
  for (const seed of [2, 3, 7]) expect(tellStory(seed)).toBe(expected);
});
