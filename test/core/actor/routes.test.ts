import { expect, test } from 'vitest';
import type { Address } from '../../../packages/core/src/actor/address.js';
import type { Role } from '../../../packages/core/src/actor/role-to-actor.js';
import { addRoutedMethods, COMPONENTS, type Routes } from '../../../packages/core/src/actor/routes.js';

type Ping = { readonly kind: 'ping'; readonly id: number };
type Obsolete = { readonly kind: 'obsolete' };
type Listener = { onPing(ping: Ping, from: Address): void };
type Components = { first: Listener | undefined; second: Listener };

const ROUTES: Routes<Components, Ping | Obsolete> = { ping: ['first.onPing', 'second.onPing'], obsolete: [] };
const SENDER: Address = { group: 'g', role: 'leader', node: 'b' };

class Routed {
  readonly calls: string[] = [];
  readonly [COMPONENTS]: Components = { first: this.#listener('first'), second: this.#listener('second') };

  #listener(name: string): Listener {
    return { onPing: ({ id }, { node }) => void this.calls.push(`${name} ${id} ${node}`) };
  }
}
addRoutedMethods(Routed, ROUTES);

const routed = () => new Routed() as Routed & Role<Ping | Obsolete>;

test('a message reaches its handlers in the order of the table, and a kind without handlers is ignored', () => {
  const role = routed();
  role.ping({ kind: 'ping', id: 1 }, SENDER);
  role.obsolete({ kind: 'obsolete' }, SENDER);
  expect(role.calls).toEqual(['first 1 b', 'second 1 b']);
});

test('a component that is undefined when the message arrives is skipped', () => {
  const role = routed();
  role[COMPONENTS].first = undefined;
  role.ping({ kind: 'ping', id: 2 }, SENDER);
  expect(role.calls).toEqual(['second 2 b']);
});
