import { grid, silentLogger } from '@synod/core';
import { type ActorContext, type Address, type Effect, Effects, PromiseSurvey } from '@synod/core/consensus';
import { expect, test } from 'vitest';
import { AddressBook } from '../../../packages/core/src/actor/address.js';

const NONCE = 7;

/** Returns a survey by `a` over a 2×2 grid of acceptors. */
const bench = () => {
  const book = new AddressBook();
  const addressOf = (role: string, node = 'a'): Address => book.of(node, 'log', role);
  const context: ActorContext = {
    self: addressOf('leader'),
    generation: 'first',
    random: { uint32: () => NONCE },
    logger: silentLogger,
    tracing: false,
    recovered: { records: [] },
    gauges: {},
    now: () => 0,
    wallClock: () => 0,
    address: addressOf,
  };
  let asked: string[] = [];
  const effects = new Effects((effect: Effect) => {
    if (effect.effect !== 'send') return;
    expect(effect.message).toEqual({ kind: 'recall', nonce: NONCE });
    asked.push(`${effect.to.role} ${effect.to.node}`);
  });
  const rows = [
    ['a', 'b'],
    ['c', 'd'],
  ];
  const survey = new PromiseSurvey(context, effects, grid(rows)(rows.flat()), (nonce) => ({ kind: 'recall', nonce }));
  const ask = (): readonly string[] => {
    asked = [];
    survey.queryAcceptors();
    return asked;
  };
  return { survey, ask };
};

test('a survey asks every acceptor, and then only the ones that have not replied', () => {
  const { survey, ask } = bench();
  expect(ask()).toEqual(['acceptor a', 'acceptor b', 'acceptor c', 'acceptor d']);
  expect(survey.recordResponse('b', NONCE)).toBe(true);
  expect(ask()).toEqual(['acceptor a', 'acceptor c', 'acceptor d']);
});

test('a survey is done once acceptors of every phase-1 quorum have answered', () => {
  const { survey } = bench();
  survey.recordResponse('a', NONCE);
  survey.recordResponse('c', NONCE);
  expect(survey.done).toBe(false);
  survey.recordResponse('b', NONCE);
  expect(survey.done).toBe(true);
});

test('a reply to an earlier incarnation is ignored', () => {
  const { survey } = bench();
  for (const node of ['a', 'b', 'c', 'd']) expect(survey.recordResponse(node, NONCE - 1)).toBe(false);
  expect(survey.done).toBe(false);
});
