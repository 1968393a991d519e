import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';

const programWith = (bug: string): string => `
import { setTimeout as sleep } from 'node:timers/promises';
import { silentLogger } from '@synod/core';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { testActors } from '@synod/durable-actors/testing';

class Cart extends DurableActor {
  state = { items: [] };
  inPromise() {
    const { items } = this.state;
    ['pen', 'ink'].forEach(async (name) => items.push(await name));
  }
  inTimer() {
    setTimeout(() => this.state.items.push('pen'));
  }
  inListener() {
    const target = new EventTarget();
    target.addEventListener('add', () => this.send(Cart, 'ben').inTimer());
    setTimeout(() => target.dispatchEvent(new Event('add')));
  }
}
const logger = { ...silentLogger, error: (_, { code, message }) => console.log(code, message.split(' ')[0]) };
const { actors } = await testActors(durableActors({ actors: { Cart } }), { logger });
for (const method of ['inPromise', 'inTimer', 'inListener']) await actors.Cart('ada')[method]();
await sleep(1);
${bug};
`;

test.each(["Promise.reject(new Error('a bug'))", "setTimeout(() => { throw new Error('a bug'); })"])(
  'late changes and messages are logged and do not end the process, and %s still does',
  (bug) => {
    const { status, stdout, stderr } = spawnSync(process.execPath, ['--input-type=module', '--eval', programWith(bug)], {
      cwd: import.meta.dirname,
      encoding: 'utf8',
      timeout: 60_000,
    });
    expect({ status, stdout, stderr }).toEqual({
      status: 1,
      stdout: 'LOST_WRITE Cart.inPromise\nLOST_WRITE Cart.inTimer\nNOT_IN_TURN Cart.inListener\n',
      stderr: expect.stringContaining('Error: a bug'),
    });
  },
);
