import { SeededRandom } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { DraftChain } from '../../../../packages/core/src/replication/drafts/draft-chain.js';
import { encodeDraft, sameDraft } from '../../../../packages/core/src/replication/drafts/draft-encoding.js';

const HEADER = { id: 7, base: 0, index: 10, time: 1000 };
const PART_BYTES = 100;

const random = new SeededRandom(1);
const BODY = Uint8Array.from({ length: 3 * PART_BYTES }, () => random.below(256));

const whole = (id: number): Uint8Array | undefined => encodeDraft({ ...HEADER, id }, BODY, BODY.length, PART_BYTES)[0];

test('a split draft applies only if none of its parts is missing', () => {
  const entries = encodeDraft(HEADER, BODY, 0, PART_BYTES);
  const parts = entries.slice(0, -1);
  const isAcceptedAfter = (received: readonly Uint8Array[]): boolean => {
    const chain = new DraftChain();
    for (const part of received) chain.addPart(part);
    return chain.accept(entries.at(-1)) !== undefined;
  };
  expect(parts.length).toBeGreaterThan(2);
  expect(isAcceptedAfter(parts)).toBe(true);
  for (const lost of parts.keys()) expect(isAcceptedAfter(parts.toSpliced(lost, 1))).toBe(false);
});

test('a change of the state without a draft outdates the drafts that were computed before it', () => {
  const chain = new DraftChain();
  expect(chain.accept(whole(7))).toEqual(HEADER);
  chain.onChangedAt(5);
  expect(chain.accept(whole(7))).toBeUndefined();
});

test('two runs of a batch give different drafts, even if they write the same', () => {
  expect([sameDraft(whole(7), whole(7)), sameDraft(whole(7), whole(8))]).toEqual([true, false]);
});
