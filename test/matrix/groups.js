/** Every variant of the groups in the matrix. Worker threads import this module, so it is JavaScript. */
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isMainThread } from 'node:worker_threads';
import { coordination } from '@synod/coordination';
import { decorate, group, multiPaxos, parentContainer, partitioned, register, state, stateMachine } from '@synod/core';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { epaxos } from '@synod/epaxos';
import { CollisionRate, fastMode, fastPaxos } from '@synod/fast-paxos';
import { speculativePaxos } from '@synod/speculative-paxos';
import { Container } from 'inversify';

/** Version 2 counts in cents. */
const CENTS = 100;

const inMemory = () => {
  const rules = (unit) => ({
    apply: (ledger, { amount }, { time }) => {
      ledger.time = time;
      return (ledger.total += amount * unit);
    },
    read: (ledger, field) => ledger[field],
  });
  const first = state({ initial: { total: 0, time: 0 }, ...rules(1) });
  return [first, state({ version: 2, before: first, migrate: (old) => ({ ...old, total: old.total * CENTS }), ...rules(CENTS) })];
};

const CHECKPOINT = 'in the file';

/** Remembers results by the id of the command, because a restart replays commands that the file already has. */
class FileLedger {
  constructor(directory, unit) {
    this.file = join(directory, 'ledger.json');
    this.unit = unit;
  }

  apply({ id, amount }, { time }) {
    const ledger = this.read();
    if (id in ledger.results) return ledger.results[id];
    ledger.results[id] = ledger.total += amount * this.unit;
    this.write({ ...ledger, time });
    return ledger.total;
  }

  query(field) {
    return this.read()[field];
  }

  snapshot() {
    return [Buffer.from(JSON.stringify(this.read()))];
  }

  restore(pieces) {
    const text = Buffer.concat([...pieces]).toString();
    if (text !== CHECKPOINT) this.write(JSON.parse(text));
  }

  onDisk = { checkpoint: () => [Buffer.from(CHECKPOINT)], saved() {}, bytes: () => 1000, close() {} };

  read() {
    return existsSync(this.file) ? JSON.parse(readFileSync(this.file, 'utf8')) : { total: 0, time: 0, results: {} };
  }

  write(ledger) {
    writeFileSync(`${this.file}.new`, JSON.stringify(ledger));
    renameSync(`${this.file}.new`, this.file);
  }
}

const onDisk = () => {
  const first = stateMachine(({ directory }) => new FileLedger(directory, 1));
  const migrate = (before, now) => {
    const ledger = JSON.parse(Buffer.concat([...before.snapshot()]).toString());
    now.write({ ...ledger, total: ledger.total * CENTS });
  };
  return [first, stateMachine(({ directory }) => new FileLedger(directory, CENTS), { version: 2, before: first, migrate })];
};

/** Small limits, so that a node that misses a few commands needs a snapshot. */
const SMALL_LOG = { snapshot: { slots: 8 }, tail: 2 };
const PROTOCOLS = {
  multiPaxos: (machine) => [multiPaxos(SMALL_LOG), machine],
  fastPaxos: (machine) => [fastPaxos(SMALL_LOG), machine, fastMode((options) => new CollisionRate(options))],
  epaxos: (machine) => [epaxos(machine, undefined, { snapshot: 8, confirm: false })],
  speculativePaxos: (machine) => [speculativePaxos(machine, { tail: 2, confirm: false })],
};

const announced = decorate('*', (actor) => (mailbox$, context) => {
  context.logger.info(`${context.self.role} runs in ${isMainThread ? 'the main thread' : 'a worker'}`);
  return actor(mailbox$, context);
});

const ledgers = Object.entries(PROTOCOLS).flatMap(([protocol, partsOf]) =>
  Object.entries({ memory: inMemory, disk: onDisk }).flatMap(([place, versions]) =>
    versions().map((machine, i) => [`${protocol} ${place} ${i + 1}`, group('ledger', ...partsOf(machine), announced)]),
  ),
);

class Tally extends DurableActor {
  state = { count: 0 };

  add() {
    return ++this.state.count;
  }

  read() {
    return this.state.count;
  }
}

// biome-ignore lint/style/noDefaultExport: threads(…) finds parts in the default export, whose names can be computed.
export default {
  ...Object.fromEntries(ledgers),
  parent: parentContainer(new Container()),
  orders: partitioned('orders', 2, multiPaxos(), inMemory()[0]),
  cells: group('cells', register({ membersOf: 'orders-2-0' })),
  locks: coordination(),
  actors: durableActors({ actors: { Tally } }),
};
