import { expect, test } from 'vitest';
import type { Address } from '../../../packages/core/src/actor/address.js';
import type { Role } from '../../../packages/core/src/actor/role.js';
import { addRoutedMethods, COMPONENTS, type Routes } from '../../../packages/core/src/actor/routes.js';

type Ping = { readonly kind: 'ping'; readonly id: number };
type Components = { readonly calls: string[] };

const ROUTES: Routes<Components, Ping> = { ping: ({ calls }, { id }, { node }) => calls.push(`${id} from ${node}`) };
const SENDER: Address = { group: 'g', role: 'leader', node: 'b' };

class Routed {
  readonly [COMPONENTS]: Components = { calls: [] };
}
addRoutedMethods(Routed, ROUTES);

const routed = () => new Routed() as Routed & Role<Ping>;

test('a route receives the components of its own role, the message and the sender', () => {
  const [role, other] = [routed(), routed()];
  role.ping({ kind: 'ping', id: 7 }, SENDER);
  expect([role[COMPONENTS].calls, other[COMPONENTS].calls]).toEqual([['7 from b'], []]);
});
