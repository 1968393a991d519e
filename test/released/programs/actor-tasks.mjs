import { actorContext, DurableActor, durableActors } from '@synod/durable-actors';
import { testActors } from '@synod/durable-actors/testing';
import { print } from './support/index.mjs';

class Export extends DurableActor {
  state = { buffer: [], flushed: 0, end: '' };
  ctx = actorContext(this);

  start(method, options) {
    this.ctx.startTask('work', { onResult: 'finish', onError: 'fail', ...options })[method]();
  }
  cancel() {
    this.ctx.cancelTask('work');
  }
  async read() {
    for (let n = this.state.flushed + this.state.buffer.length; n < 200; n++) await this.ctx.call.add('x'.repeat(1000));
    return 'done';
  }
  async failTwice() {
    if (this.ctx.attempt < 3) throw new Error('offline');
    return `attempt ${this.ctx.attempt}`;
  }
  async hang() {
    await new Promise(() => {});
  }
  add(record) {
    this.state.buffer.push(record);
  }
  flush() {
    this.state.flushed += this.state.buffer.splice(0).length;
    if (!this.state.end) this.after(500, 'flush').flush();
  }
  finish(result) {
    this.state.end = result;
  }
  fail({ code }) {
    this.state.end = code;
  }
}

const { actors, advance } = await testActors(durableActors({ actors: { Export } }));
const endOf = async (key) => (await actors.Export.state(key))?.end;

await actors.Export('retried').start('failTwice');
await advance(20_000);
print('task that fails twice', await endOf('retried'));

await actors.Export('cancelled').start('failTwice');
await actors.Export('cancelled').cancel();
await advance(20_000);
print('cancelled task', await endOf('cancelled'));

await actors.Export('full').flush();
await actors.Export('full').start('read');
await advance(20_000);
print('task that fills a buffer', [await endOf('full'), (await actors.Export.state('full')).flushed]);

await actors.Export('hung').start('hang', { timeout: 1000, maxAttempts: 2 });
await advance(3_600_000, { waitForTurns: false });
print('task that never ends', await endOf('hung'));
