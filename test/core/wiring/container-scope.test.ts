import {
  createNode,
  group,
  LOGGER,
  METRICS,
  MemoryNetwork,
  MemoryStorage,
  memoryStorage,
  memoryTransport,
  multiPaxos,
  NODE_IDENTITY,
  type NodeIdentity,
  parentContainer,
  partitioned,
  readData,
  restoreNode,
  SCHEDULER,
  type StateMachine,
  StateMachinePart,
  service,
  silentLogger,
  stateMachine,
} from '@synod/core';
import { STATE_MACHINE } from '@synod/core/consensus';
import { STORAGE } from '@synod/core/storage';
import { TRANSPORT } from '@synod/core/transport';
import { Container, ContainerModule, decorate, inject, injectable, preDestroy } from 'inversify';
import { firstValueFrom, type SchedulerLike, throwError } from 'rxjs';
import { beforeEach, describe, expect, expectTypeOf, test } from 'vitest';
import { MemoryTransport } from '../../../packages/core/src/transport/memory-transport.js';
import { backupOf } from '../../support/backup.js';
import { ALONE } from '../../support/single-node.js';
import { startSingleNode, VirtualCluster } from '../../support/virtual-cluster.js';

/** The names of the destroyed services, in order. */
let destroyed: string[];
let ledgers: number;
beforeEach(() => {
  destroyed = [];
  ledgers = 0;
});

class Ledger implements StateMachine<number, number, 'total', number> {
  #total = 0;

  constructor(private readonly fee = 0) {
    ledgers++;
  }

  apply(amount: number): number {
    this.#total += amount - this.fee;
    return this.#total;
  }

  query(_query: 'total'): number {
    return this.#total;
  }

  snapshot(): Uint8Array[] {
    return [new TextEncoder().encode(`${this.#total}`)];
  }

  restore([piece]: Iterable<Uint8Array>): void {
    this.#total = Number(new TextDecoder().decode(piece));
  }

  destroy(): void {
    destroyed.push('ledger');
  }
}
decorate(injectable(), Ledger);
decorate(inject('fee'), Ledger, 0);
decorate(preDestroy(), Ledger, 'destroy');

const fee = (value: () => number | Promise<number>) =>
  new ContainerModule(({ bind }) => {
    bind('fee')
      .toDynamicValue(value)
      .inSingletonScope()
      .onDeactivation(() => void destroyed.push('fee'));
  });

const injected = () => group('ledger', multiPaxos(), stateMachine(Ledger));
const plain = () =>
  group(
    'ledger',
    multiPaxos(),
    stateMachine(() => new Ledger()),
  );

describe('a state machine that is a class', () => {
  test.each([
    ['a service', () => 1],
    ['an async service', async () => 1],
  ])('injects %s from the parent container, and keeps its types and changes()', async (_, value) => {
    const app = new Container();
    app.load(fee(value));
    const ledger = injected();
    const node = await startSingleNode(parentContainer(app), ledger);
    const client = node.of(ledger);
    expectTypeOf(client.submit).parameter(0).toEqualTypeOf<number>();
    expectTypeOf(client.query).parameter(0).toEqualTypeOf<'total'>();
    expect(await client.submit(10)).toBe(9);
    const changes = client.changes({ begin: 'state' });
    const { value: first } = await changes.next();
    await changes.return();
    expect(await client.submit(10)).toBe(18);
    expect(first?.state?.query('total')).toBe(9);

    await node.stop();
    expect(destroyed).toEqual(Array(ledgers).fill('ledger'));
    expect(app.get('fee')).toBe(1);
  });

  test('can be a later version', async () => {
    const next = stateMachine(Ledger, {
      version: 2,
      before: stateMachine(Ledger),
      migrate: (before, now) => void now.apply(before.query('total') as number),
    });
    const ledger = group(
      'ledger',
      multiPaxos(),
      next,
      fee(async () => 0),
    );
    const cluster = new VirtualCluster({ topology: ALONE.cluster, parts: [ledger] }).autoAdvance();
    const node = await cluster.startAsync('a');
    await node.of(ledger).submit(5);
    await cluster.until(() => node.status().groups.ledger?.version === 2);
    expect(await node.of(ledger).submit(1)).toBe(6);
    await node.stop();
    expect(destroyed).toEqual([...Array(ledgers).fill('ledger'), 'fee']);
  });

  test('is read from a backup and restored with its services', async () => {
    const ledger = injected();
    const services = fee(async () => 1);
    const node = await startSingleNode(services, ledger);
    await node.of(ledger).submit(10);
    const backup = await backupOf(node);
    const data = await readData(backup, services, ledger);
    expect(data.queryOf(ledger)('total')).toBe(9);
    await data.close();
    await restoreNode({ ...ALONE, name: 'second' }, [backup], memoryStorage(), services, ledger);
    await node.stop();
    expect(destroyed.filter((name) => name === 'fee')).toHaveLength(3);
    expect(destroyed.filter((name) => name === 'ledger')).toHaveLength(ledgers);
  });

  test('is refused with an async dependency that is transient, or by createNode', async () => {
    const transient = new ContainerModule(({ bind }) => void bind('fee').toDynamicValue(async () => 1));
    const refused = { code: 'BAD_STATE_MACHINE', message: expect.stringMatching(/startNode.*inSingletonScope/) };
    await expect(startSingleNode(transient, injected())).rejects.toMatchObject(refused);
    const parts = [memoryTransport(new MemoryNetwork()), memoryStorage(), fee(async () => 1), injected()];
    expect(() => createNode(ALONE, ...parts)).toThrow(expect.objectContaining(refused));
    await new Promise(setImmediate);
    expect(destroyed).toContain('fee');
  });
});

describe('a transport and a storage that are classes', () => {
  class Wire extends MemoryTransport {
    constructor({ self }: NodeIdentity, network: MemoryNetwork, scheduler: SchedulerLike) {
      super(self, network, scheduler);
    }

    destroy(): void {
      destroyed.push('wire');
    }
  }
  for (const [i, token] of [NODE_IDENTITY, 'network', SCHEDULER].entries()) decorate(inject(token), Wire, i);
  decorate(preDestroy(), Wire, 'destroy');

  test('are created once although their scope is transient, in an async module with async dependencies', async () => {
    const parts = new ContainerModule(async ({ bind }) => {
      await Promise.resolve();
      bind('network')
        .toDynamicValue(async () => new MemoryNetwork())
        .inSingletonScope();
      bind(TRANSPORT).to(Wire);
      bind(STORAGE).to(MemoryStorage).inTransientScope();
    });
    const ledger = plain();
    const node = await startSingleNode(parts, ledger);
    expect(await node.of(ledger).submit(2)).toBe(2);
    await node.stop();
    expect(destroyed).toEqual(['wire']);
  });

  test('are refused if the parent container creates one for each use', async () => {
    const app = new Container();
    app.bind(STORAGE).to(MemoryStorage);
    await expect(startSingleNode(parentContainer(app), plain())).rejects.toMatchObject({ code: 'BAD_PART' });
  });
});

describe('deactivation', () => {
  const pool = (close: () => void | Promise<void> = () => {}) =>
    new ContainerModule(({ bind }) => {
      bind('pool')
        .toDynamicValue(async () => ({}))
        .inSingletonScope()
        .onDeactivation(() => void destroyed.push('pool'));
      bind(METRICS)
        .toResolvedValue((_pool: unknown) => ({ count() {} }), ['pool'])
        .inSingletonScope()
        .onDeactivation(async () => {
          await close();
          destroyed.push('metrics');
        });
    });

  test('runs once at stop, for dependents first', async () => {
    const node = await startSingleNode(pool(), plain());
    expect(destroyed).toEqual([]);
    await Promise.all([node.stop(), node.stop()]);
    expect(destroyed).toEqual(['metrics', 'pool']);
  });

  test('continues after a handler throws, and stop rejects with its error', async () => {
    const node = await startSingleNode(
      pool(() => Promise.reject(new Error('cannot flush'))),
      memoryStorage(),
      plain(),
    );
    await expect(node.stop()).rejects.toThrow('cannot flush');
    expect(destroyed).toEqual(['pool']);
  });

  const broken = service(() => ({ start: () => Promise.reject(new Error('port in use')), stop: () => [] }));
  test.each([
    ['a part is missing', []],
    ['an async binding rejects', [fee(() => Promise.reject(new Error('no connection'))), injected()]],
    ['the node cannot start', [broken, plain()]],
  ])('runs before startNode rejects because %s', async (_, parts) => {
    await expect(startSingleNode(pool(), ...parts)).rejects.toThrow();
    expect(destroyed).toEqual(['metrics', 'pool']);
  });

  test('runs when the node fails', async () => {
    const [storage, ledger] = [new MemoryStorage(), plain()];
    const node = await startSingleNode(pool(), memoryStorage(storage), ledger);
    storage.append = () => throwError(() => new Error('disk failure'));
    await expect(node.of(ledger).submit(1)).rejects.toThrow();
    await firstValueFrom(node.failure$);
    await new Promise(setImmediate);
    expect(destroyed).toEqual(['metrics', 'pool']);
  });

  test("leaves the parent's logger as it is", async () => {
    const lines: string[] = [];
    const own = { ...silentLogger, info: (line: string) => void lines.push(line) };
    const app = new Container();
    app
      .bind(LOGGER)
      .toConstantValue(own)
      .onDeactivation(() => void destroyed.push('logger'));
    const ledger = plain();
    const node = await startSingleNode(parentContainer(app), ledger);
    await node.of(ledger).submit(1);
    expect(lines).toContain('leading');
    await node.stop();
    expect(app.get(LOGGER)).toBe(own);
    expect(destroyed).toEqual([]);
  });
});

describe('one machine instance with two purposes', () => {
  const REFUSED = { code: 'BAD_STATE_MACHINE', message: expect.stringContaining('stateMachine(() => new MyMachine(services))') };
  const constant = (machine: Ledger) =>
    new StateMachinePart<number, number, 'total', number>(({ bind }) => void bind(STATE_MACHINE).toConstantValue(machine));
  const singleton = new ContainerModule(({ bind }) => void bind(Ledger).toSelf().inSingletonScope());
  const cached = (machine?: Ledger) => stateMachine(() => (machine ??= new Ledger()));
  const later = (machine: Ledger) => stateMachine(() => machine, { version: 2, before: stateMachine(() => machine), migrate: () => {} });

  test.each<[string, (machine: Ledger) => readonly ContainerModule[]]>([
    [
      'a factory that returns a constant',
      (machine) => [
        group(
          'g',
          multiPaxos(),
          stateMachine(() => machine),
        ),
      ],
    ],
    ['a factory with a cache', () => [group('g', multiPaxos(), cached())]],
    ['a singleton binding', () => [singleton, fee(() => 0), injected()]],
    ['two versions', (machine) => [group('g', multiPaxos(), later(machine))]],
    ['two groups', (machine) => ['g', 'h'].map((name) => group(name, multiPaxos(), constant(machine)))],
    ['partitions', (machine) => [partitioned('g', 2, multiPaxos(), constant(machine))]],
  ])('is refused at startup: %s', async (_, parts) => {
    await expect(startSingleNode(...parts(new Ledger()))).rejects.toMatchObject(REFUSED);
  });

  test('is refused on a second node, in a restarted node and in readData, but not on a client', async () => {
    const ledger = group('g', multiPaxos(), constant(new Ledger()));
    const cluster = new VirtualCluster({ topology: ALONE.cluster, parts: [ledger] }).autoAdvance();
    const node = await cluster.startAsync('a');
    expect(await (await cluster.startAsync('client')).of(ledger).submit(2)).toBe(2);
    await expect(startSingleNode(ledger)).rejects.toMatchObject(REFUSED);
    await expect(readData(await backupOf(node), ledger)).rejects.toMatchObject(REFUSED);
    await node.stop();
    await expect(cluster.wipe('a').startAsync('a')).rejects.toMatchObject(REFUSED);
  });

  test('is not reported for a factory that only keeps a reference to its latest instance', async () => {
    let last: Ledger | undefined;
    const ledger = group(
      'g',
      multiPaxos(),
      stateMachine(() => (last = new Ledger())),
    );
    await (await startSingleNode(ledger)).of(ledger).submit(2);
    expect(last?.query('total')).toBe(2);
  });

  test('is refused when the copy is needed, if startup could not detect it', async () => {
    const machine = new Ledger();
    const ledger = group(
      'g',
      multiPaxos(),
      stateMachine(() => new Array(machine)[0] as Ledger),
    );
    const client = (await startSingleNode(ledger)).of(ledger);
    await client.submit(2);
    await expect(client.changes({ begin: 'state' }).next()).rejects.toMatchObject(REFUSED);
    expect(await client.submit(1)).toBe(3);
  });
});

test('a factory with an optional parameter of its own is called without arguments', async () => {
  const create = (amount?: number): Ledger => new Ledger(amount ?? 1);
  const ledger = group('ledger', multiPaxos(), stateMachine(create as () => Ledger));
  const node = await startSingleNode(ledger);
  expect(await node.of(ledger).submit(3)).toBe(2);
});

test.each(['Transient', 'Singleton'] as const)(
  'a parent with autobind and the scope %s does not own the machines',
  async (defaultScope) => {
    const app = new Container({ autobind: true, defaultScope });
    app.bind('fee').toConstantValue(1);
    const ledger = group('ledger', multiPaxos(), stateMachine(Ledger));
    const node = await startSingleNode(parentContainer(app), ledger);
    expect(await node.of(ledger).submit(3)).toBe(2);
    await node.stop();
    expect([destroyed.length, app.isCurrentBound(Ledger)]).toEqual([ledgers, false]);
  },
);
