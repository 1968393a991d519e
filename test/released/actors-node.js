/** One node with durable actors, from the build at the URL `root`. It reports each async turn and each warning, and makes the calls that its parent requests. */
import { setTimeout as sleep } from 'node:timers/promises';

const { root, self, members, transport, directory, onDisk } = JSON.parse(process.argv[2]);
const load = (name) => import(new URL(`packages/${name}/dist/index.js`, root));
const { colocated, logger, replicated, silentLogger, startNode, watch$ } = await load('core');
const { actorContext, DurableActor, durableActors } = await load('durable-actors');
const { fileStorage } = await load('storage-file');
const createTransport = (await load(`transport-${transport.kind}`))[`${transport.kind}Transport`];

const LONG = { deadline: 120_000 };

class Account extends DurableActor {
  state = { calls: 0, messages: 0, timers: 0, callbacks: 0 };
  ctx = actorContext(this);

  pay(to) {
    this.state.calls++;
    this.send(Account, to).receive();
    this.after(300).remind();
    for (const _ of [1, 2]) this.ctx.send({ onResult: 'count' }).half();
  }
  half() {
    return 0.5;
  }
  count(amount) {
    this.state.callbacks += amount;
  }
  async receive() {
    process.send({ turnId: this.turnId });
    await sleep(30, undefined, { signal: this.signal });
    this.state.messages++;
  }
  remind() {
    this.state.timers++;
  }
}

const bank = durableActors({ actors: { Account }, ...(onDisk && { onDisk }) });
const { CollisionRate, fastMode, fastPaxos } = await load('fast-paxos');
const tickets = replicated(
  {
    name: 'tickets',
    protocol: fastPaxos(),
    initial: { last: 0 },
    commands: { draw: (value) => ++value.last },
    reads: { last: (value) => value.last },
  },
  fastMode((options) => new CollisionRate(options)),
);
const receipts = replicated({
  name: 'receipts',
  initial: { count: 0 },
  commands: { issue: (value) => ++value.count },
  reads: { count: (value) => value.count },
});
const ledger = (await load('sqlite')).sqliteDatabase({ name: 'ledger' });
const locks = (await load('coordination')).coordination();
const warn = (warning) => process.send({ warning: `${self}: ${warning}` });
const isMember = members.includes(self);
let node;
let actors;
let releaseLock;
/** The results of a client's watch of the last ticket, and its error. */
const watched = [];

const requests = {
  ping: () => {},
  start: async () => {
    node = await startNode(
      { self, cluster: colocated(members) },
      createTransport(transport.options),
      ...(isMember ? [fileStorage({ directory })] : []),
      logger({ ...silentLogger, warn, error: warn }),
      bank,
      tickets,
      receipts,
      ledger,
      locks,
    );
    actors = node.of(bank);
    if (!isMember)
      watch$(node.of(tickets), 'last').subscribe({ next: (last) => watched.push(last), error: (error) => watched.push(error.message) });
  },
  pay: (from, to) => actors.Account(from, LONG).pay(to),
  draw: () => node.of(tickets).draw(undefined, LONG),
  issue: () => node.of(receipts).issue(undefined, LONG),
  sql: async (text, ...parameters) => (await node.of(ledger).execute(text, parameters, LONG)).values,
  /** Resolves with the fencing token, and holds the lock until `release`. */
  acquire: () =>
    new Promise((granted) => {
      const hold = ({ token }) =>
        new Promise((end) => {
          releaseLock = () => Promise.all([end(), ended]);
          granted(token);
        });
      const ended = node.of(locks).lock('ledger', hold, { lease: LONG.deadline });
    }),
  release: () => releaseLock(),
  watched: () => watched,
  isFastPathOpen: () => node.status().groups.tickets.fast === true,
  switchFormat: () => node.switchFormat(LONG),
  formats: () => [...new Set(Object.values(node.status().groups).map(({ format }) => format))],
  state: (key) => actors.Account.state(key, LONG),
  stats: () => actors.stats(LONG),
  stop: () => node.stop(),
};

process.on('disconnect', () => process.exit());
process.on('message', async ({ id, name, args }) => process.send({ id, result: await requests[name](...args) }));
process.send({ id: 0 });
