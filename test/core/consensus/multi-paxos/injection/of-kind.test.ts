import type { Address, Effect, Envelope, Message } from '@synod/core/consensus';
import { type Accept, type Accepted, isKind, Kind, ofKind, type Prepare } from '@synod/core/multi-paxos';
import { type FastAccepted, FastKind } from '@synod/fast-paxos';
import { firstValueFrom, from, map, toArray } from 'rxjs';
import { expect, expectTypeOf, test } from 'vitest';

interface Tally {
  readonly kind: 'tally';
  readonly votes: number;
}

const to: Address = { node: 'a', group: 'counters', role: 'leader' };
const MESSAGES = [
  { kind: 'tally', votes: 3 },
  { kind: Kind.accept, first: 5 },
  { kind: Kind.accepted, count: 7 },
  { kind: FastKind.fastAccepted, entries: [] },
];

test('ofKind keeps the envelopes of its kinds, and infers the built-in types', async () => {
  const mailbox$ = from(MESSAGES.map((message): Envelope => ({ from: to, to, message })));
  const accepts = await firstValueFrom(mailbox$.pipe(ofKind(Kind.accept, Kind.prepare), toArray()));
  expectTypeOf(accepts.map(({ message }) => message)).toEqualTypeOf<(Accept | Prepare)[]>();
  expect(accepts).toEqual([{ from: to, to, message: MESSAGES[1] }]);
  const tallies$ = mailbox$.pipe(
    ofKind<Tally>('tally'),
    map(({ from, message }) => `${from.node} ${message.votes}`),
  );
  expect(await firstValueFrom(tallies$)).toBe('a 3');
  // @ts-expect-error: the kind is not that of the type.
  ofKind<Tally>('talley');
});

test('ofKind keeps the send effects of its kinds, and no timer', async () => {
  const effects = MESSAGES.flatMap((message): Effect[] => [
    { effect: 'startTimer', name: 'timer', delay: 5, message },
    { effect: 'stopTimer', name: 'timer' },
    { effect: 'send', to, message },
  ]);
  const votes$ = from(effects).pipe(
    ofKind<Accepted | FastAccepted>(Kind.accepted, FastKind.fastAccepted),
    map(({ effect, message }) => `${effect} ${message.kind === Kind.accepted ? message.count : message.entries.length}`),
  );
  expect(await firstValueFrom(votes$.pipe(toArray()))).toEqual(['send 7', 'send 0']);
});

test('isKind narrows a message', () => {
  const fieldOf = (message: Message) => (isKind(message, Kind.accept) ? message.first : isKind<Tally>(message, 'tally') && message.votes);
  expect(MESSAGES.map(fieldOf)).toEqual([3, 5, false, false]);
});
