import { actorContext, DurableActor, durableActors, FinalError } from '@synod/durable-actors';
import { testActors } from '@synod/durable-actors/testing';
import { print } from './support/index.mjs';

class Import extends DurableActor {
  state = { events: [] };
  ctx = actorContext(this);

  start(source, method) {
    this.send(Import, source, { onResult: 'note' })[method](this.key);
  }
  rows(target) {
    for (const amount of [10, 20, 30]) this.send(Import, target).note(amount);
    return 'invoice';
  }
  async download(target) {
    return this.rows(await Promise.resolve(target));
  }
  queueTwo() {
    this.ctx.send({ onResult: 'note' }).answer();
    this.ctx.send().note('later message');
  }
  async answer() {
    return 'callback';
  }
  note(event) {
    this.state.events.push(event);
  }
}

const attempts = [];
class Payment extends DurableActor {
  state = { failure: null };
  ctx = actorContext(this);

  start(options, isFinal) {
    this.ctx.send({ maxAttempts: 3, ...options }).charge(isFinal);
  }
  charge(isFinal) {
    attempts.push(this.ctx.attempt);
    throw isFinal ? new FinalError('declined', { code: 'DECLINED' }) : Object.assign(new Error('offline'), { code: 'OFFLINE' });
  }
  giveUp({ code, message }, context) {
    this.state.failure = { code, message, context };
  }
}

const { actors, advance } = await testActors(durableActors({ actors: { Import, Payment } }));
for (const [label, start] of Object.entries({
  'callback of an own synchronous method': (actor, key) => actor.start(key, 'rows'),
  'callback of an own async method': (actor, key) => actor.start(key, 'download'),
  'callback of another actor': (actor) => actor.start('source', 'download'),
  'callback and a later message': (actor) => actor.queueTwo(),
})) {
  await start(actors.Import(label), label);
  await advance(1000);
  print(label, (await actors.Import.state(label)).events);
}
for (const [label, options, isFinal] of [
  ['retried error', { onError: 'giveUp', context: 'order 7' }, false],
  ['final error', { onError: 'giveUp' }, true],
  ['error without a callback', {}, false],
]) {
  await actors.Payment(label).start(options, isFinal);
  await advance(60_000);
  print(label, [attempts.splice(0), await actors.Payment.state(label), (await actors.stats()).deadLetters]);
}
