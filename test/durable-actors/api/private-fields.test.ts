// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings are source code.
import { DurableActor, durableActors } from '@synod/durable-actors';
import { expect, test } from 'vitest';
import { findAssignedPrivateField } from '../../../packages/durable-actors/src/api/private-fields.js';

const inClass = (members: string): string | undefined => findAssignedPrivateField(`class A extends mixin(B, {}) { #n = 0; ${members} }`);

test.each([
  ...['=', '+=', '**=', '>>>=', '??=', '||='].map((operator) => `run() { this.#n ${operator} 1; }`),
  'run(){this.#n++}',
  'run() { return --this.#n; }',
  'run() { const self = this; self.#n = 1; }',
  'run() { [this.#n, rest] = pair; }',
  'run() { ({ n: this.#n } = given); }',
  'run() { return `id-${`${this.#n++}`}`; }',
  'run = () => { this.#n = 1; };',
  "run() { /['}]/.test('}'); this.#n = a / b; }",
  'constructor({ a } = {}) { super(); if (a) { this.#n = 1; } } run() { this.#n = 2; }',
])('an assignment is found in %s', (members) => {
  expect(inClass(members)).toBe('#n');
});

test.each([
  'constructor({ a } = {}) { super(); if (a) { this.#n = 1; } this.#n++; }',
  'run() { return this.#n === 1 || this.#n == 2 || this.#n <= 3 || this.#n >= 4 || this.#n != 5; }',
  'run() { this.#n.count++; ++this.#n.count; this.#n[0] = 1; this.state.list[this.#n] = 1; f()[this.#n] = 1; }',
  'run() { /* this.#n = 1 */ return ["this.#n = 1", `this.#n++`, /this.#n=/]; } // this.#n = 1\n',
  'static #calls = 0; run() { A.#calls++; }',
  'set #total(total) { this.state.total = total; } run() { this.#total = 1; }',
  'run() { return class { #own; add() { this.#own++; } }; }',
])('no assignment is found in %s', (members) => {
  expect(inClass(members)).toBeUndefined();
});

test('a class is refused if its base class assigns a private field in a method', () => {
  class Counter extends DurableActor {
    #count = 0;
    add() {
      return ++this.#count;
    }
  }
  expect(() => durableActors({ actors: { Visits: class extends Counter {} } })).toThrow(
    expect.objectContaining({ code: 'BAD_ACTOR', message: expect.stringContaining('Visits assigns #count outside its constructor') }),
  );
});
