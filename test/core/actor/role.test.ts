import type { Address, Role } from '@synod/core/consensus';
import { extended } from '@synod/core/internal';
import { expect, test } from 'vitest';

type Base = { readonly kind: 'keep' } | { readonly kind: 'change' };
type More = { readonly kind: 'change' } | { readonly kind: 'add' };

class Counter implements Role<Base> {
  readonly #calls: string[] = [];

  get calls(): readonly string[] {
    return this.#calls;
  }

  start(): void {
    this.#calls.push('start');
  }

  keep(): void {
    this.#calls.push('keep');
  }

  change(): void {
    this.#calls.push('change');
  }
}

class Extension implements Role<More> {
  readonly calls: string[] = [];

  constructor(private readonly base: Counter) {}

  start(): void {
    this.calls.push(`start after ${this.base.calls.length}`);
  }

  change(): void {
    this.calls.push('change');
    this.base.change();
  }

  add(): void {
    this.calls.push('add');
  }
}

test('an extension handles its own message kinds, the base role handles the rest, and each keeps its private state', () => {
  const base = new Counter();
  const more = new Extension(base);
  const role = extended<Base, More>(base, more);
  const from = {} as Address;

  role.start?.();
  role.keep({ kind: 'keep' }, from);
  role.change({ kind: 'change' }, from);
  role.add({ kind: 'add' }, from);

  expect(base.calls).toEqual(['start', 'keep', 'change']);
  expect(more.calls).toEqual(['start after 1', 'change', 'add']);
});

test('instances of one class are extended separately, including handlers that are instance properties', () => {
  class Named implements Role<Base> {
    readonly change: () => void;

    constructor(
      private readonly calls: string[],
      private readonly name: string,
    ) {
      this.change = () => calls.push(`${name} changes`);
    }

    keep(): void {
      this.calls.push(`${this.name} keeps`);
    }
  }
  const calls: string[] = [];
  const from = {} as Address;
  const roles = ['one', 'two'].map((name) =>
    extended<Base, { kind: 'add' }>(new Named(calls, name), { add: () => calls.push(`add to ${name}`) }),
  );

  for (const role of roles) {
    role.keep({ kind: 'keep' }, from);
    role.change({ kind: 'change' }, from);
    role.add({ kind: 'add' }, from);
  }

  expect(calls).toEqual(['one keeps', 'one changes', 'add to one', 'two keeps', 'two changes', 'add to two']);
});

test('message kinds do not collide with the internals of an extended role', () => {
  const calls: string[] = [];
  const one = { role: () => calls.push('role') };
  const other = { more: () => calls.push('more') };
  const both = extended<{ readonly kind: 'role' }, { readonly kind: 'more' }>(one, other);
  both.role({ kind: 'role' }, {} as Address);
  both.more({ kind: 'more' }, {} as Address);
  expect(calls).toEqual(['role', 'more']);
});
