import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';

const PROGRAM = `
import { EventEmitter, once } from 'node:events';
import { actorContext, DurableActor, durableActors } from '@synod/durable-actors';
import { testActors } from '@synod/durable-actors/testing';

const emitter = new EventEmitter();
const target = new EventTarget();
const emit = () => emitter.emit('data') && target.dispatchEvent(new Event('data'));
class Chat extends DurableActor {
  ctx = actorContext(this);
  ask() {
    this.ctx.startTask('answer').answer();
  }
  stop() {
    this.ctx.cancelTask('answer');
  }
  async answer() {
    emitter.on('data', () => this.ctx.call.add());
    emitter.on('data', async () => void (await this.ctx.call.add()));
    emitter.on('data', () => this.ctx.call.add().then(() => {}));
    emitter.on('data', () => this.ctx.call.add().then(() => {}).finally(() => {}).then(() => {}));
    target.addEventListener('data', async () => void (await this.ctx.call.add()));
    await once(this.signal, 'abort');
    await this.ctx.call.add().catch(({ code }) => console.log(code));
  }
  add() {}
}
const { actors, advance } = await testActors(durableActors({ actors: { Chat } }));
await actors.Chat('c').ask();
await advance(100, { waitForTurns: false });
const stopping = actors.Chat('c').stop();
emit();
await stopping;
await advance();
emit();
await advance();
console.log('survived');
Promise.reject(new Error('a bug of the application'));
`;

test('the calls that listeners make for a stopped task do not end the process, and other unhandled errors still do', () => {
  const { status, stdout, stderr } = spawnSync(process.execPath, ['--input-type=module', '--eval', PROGRAM], {
    cwd: import.meta.dirname,
    encoding: 'utf8',
    timeout: 60_000,
  });
  expect({ status, stdout, stderr }).toEqual({
    status: 1,
    stdout: 'TASK_ENDED\nsurvived\n',
    stderr: expect.stringContaining('Error: a bug of the application'),
  });
});
