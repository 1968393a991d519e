import { type BoundedModel, rulesOf, without } from '@synod/core/specification';
import { expect, test } from 'vitest';
import {
  ownReplySpecification,
  type State,
  type Steps,
} from '../../../../packages/core/src/specification/multi-paxos/own-reply-specification.js';
import { expectSafe, expectViolation } from '../assertions.js';

const SLOTS = 2;
const below = (end: number): readonly object[] => (end < SLOTS ? [{}] : []);

const MODEL: BoundedModel<State, Steps> = {
  tries: {
    vote: ({ votes }) => (['leader', 'follower', 'other'] as const).flatMap((at) => (votes[at] < SLOTS ? { at } : [])),
    announceVote: ({ announced }) => below(announced),
    countVotes: ({ commit }) => below(commit),
    answerOwn: ({ answered }) => below(answered),
    assignIndex: () => Array.from({ length: SLOTS + 1 }, (_, index) => ({ index })),
  },
};

test('a follower answers only chosen writes, and every later read includes them', () => {
  expectSafe(ownReplySpecification, MODEL, 170);
});

test.each(rulesOf(ownReplySpecification))('removing the rule "%s: %s" violates an invariant', (action, rule) => {
  expect(expectViolation(without(ownReplySpecification, action, rule), MODEL)).toBe(
    action === 'assignIndex' ? 'a read includes every answered write' : 'an answered write is chosen',
  );
});
