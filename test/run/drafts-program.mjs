/** A member whose `charge` records the fee in `FEE`, or a client that prints its outcome as a line `result JSON`. */
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, runNode } from '@synod/run';
import { threads } from '@synod/threads';
import { ITEMS_PER_CALL, shop } from './drafts-value.mjs';

const ITEMS = 100_000;
const CALLERS = 4;
const CALL_INTERVAL_MS = 20;
const LONG = { deadline: 240_000 };

const clientRoles = {
  /** Charges until SIGUSR2, and follows the change feed. A failed call or feed ends the process. */
  async load(client) {
    for (let from = 0; from < ITEMS; from += ITEMS_PER_CALL) await client.fill(from, LONG);
    const [acknowledged, fed] = [[], []];
    let isRunning = true;
    process.on('SIGUSR2', () => (isRunning = false));
    const follow = async () => {
      for await (const { command, result } of client.changes()) {
        if (command[0] === 'charge') fed.push(result);
        if (command[1] === 'last') return;
      }
    };
    const charge = async (_, caller) => {
      for (let i = 0; isRunning; i++, await sleep(CALL_INTERVAL_MS)) {
        acknowledged.push(await client.charge(`${caller}.${i}`, LONG));
        console.log(`charged ${acknowledged.at(-1)}`);
      }
    };
    const following = follow();
    await Promise.all(Array.from({ length: CALLERS }, charge));
    acknowledged.push(await client.charge('last', LONG));
    await following;
    return { acknowledged, fed, ...(await client.all(undefined, LONG)) };
  },

  /** Sends the command `name` in one batch with two others. */
  async fatal(client, name) {
    await client.charge('first', LONG);
    const outcomes = await Promise.allSettled([client.charge('before', LONG), client[name](undefined, LONG), client.charge('after', LONG)]);
    const { charges } = await client.all(undefined, LONG);
    return { codes: outcomes.map(({ reason }) => reason?.code ?? 'OK'), ids: charges.map((charge) => charge.split(':')[0]) };
  },
};

const [role, argument] = process.argv.slice(2);
if (role === 'member') await runNode([shop, ...(argument === 'worker' ? [threads(1, new URL('drafts-value.mjs', import.meta.url))] : [])]);
else {
  const node = await connect([shop]);
  console.log(`result ${JSON.stringify(await clientRoles[role](node.of(shop), argument))}`);
  await node.stop();
}
