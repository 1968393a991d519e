import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { threadId } from 'node:worker_threads';
import { group, multiPaxos, parentContainer, STATE_DIRECTORY, stateMachine } from '@synod/core';
import { ACCEPTOR, plugin, VotingState } from '@synod/core/multi-paxos';
import { Container, ContainerModule, decorate, inject } from 'inversify';

const app = new Container();
app
  .bind('fee')
  .toDynamicValue(async () => 1)
  .inSingletonScope();
export const parent = parentContainer(app);

const journal = new ContainerModule(({ bind }) => {
  const note = (line) => appendFileSync(join(process.env.DATA, '..', 'journal'), `${line} in ${threadId === 0 ? 'main' : 'thread'}\n`);
  bind('journal')
    .toConstantValue(note)
    .onDeactivation(() => note('deactivated'));
});

class Payment {
  constructor(fee, note, directory) {
    this.fee = fee;
    if (directory.startsWith(process.env.DATA)) note('opened');
  }

  apply = (amount) => amount - this.fee;
  query = () => null;
  snapshot = () => [];
  restore = () => {};
  onDisk = { checkpoint: () => [], saved() {}, bytes: () => 0, close() {} };
}
for (const [i, token] of ['fee', 'journal', STATE_DIRECTORY].entries()) decorate(inject(token), Payment, i);

const acceptorWith = (note) => ({
  start: ({ context }) => note(`promised ${VotingState.of(context).promised.round}`),
});
const acceptor = new ContainerModule(({ bind }) => void bind(ACCEPTOR).toResolvedValue(acceptorWith, ['journal', 'fee']));

const greeter = (note) => ({ start: () => note('plug-in started') });
const greeting = plugin({ name: 'greeting/1', roles: { acceptor: { inject: ['journal', 'fee'], create: greeter } } });

export const payments = group('payments', multiPaxos(), stateMachine(Payment), journal, acceptor, greeting);
