import { lockTable } from '@synod/coordination';
import { actor, group, multiPaxos, type Node, type Part, register, state, synod } from '@synod/core';
import { DurableActor, durableActors, history } from '@synod/durable-actors';
import { epaxos } from '@synod/epaxos';
import { fastSynod } from '@synod/fast-paxos';
import { speculativePaxos } from '@synod/speculative-paxos';
import { EMPTY, firstValueFrom, mergeMap, of } from 'rxjs';
import { fastPaxos } from '../../../simulator/src/fixed-limit-fast-paxos.js';

/** A part of a cluster, and the calls by which a test checks it. */
export interface Service {
  readonly parts: readonly Part[];
  /** Stores `value` under `key`, and resolves with what a later `read` must return. */
  write(node: Caller, key: string, value: number): Promise<unknown>;
  read(node: Caller, key: string): Promise<unknown>;
  /** Makes the other calls that a client can make. */
  exercise?(node: Caller): Promise<unknown>;
}

type Probe = (group: string) => Part;
type Caller = Pick<Node, 'of'>;

/** It throws at a command of another shape, as most programs do. */
const table = state({
  initial: {} as Record<string, number>,
  apply: (all, { set }: { set: { key: string; value: number } }) => (all[set.key] = set.value),
  read: (all, { key }: { key: string }) => all[key],
});

type TableClient = { submit(command: unknown): Promise<unknown>; query(query: unknown): Promise<unknown> };

const tableOf = (part: Part, clientOf: (node: Caller) => TableClient): Service => ({
  parts: [part],
  write: (node, key, value) => clientOf(node).submit({ set: { key, value } }),
  read: (node, key) => clientOf(node).query({ key }),
});

const log = (protocol: typeof multiPaxos | typeof fastPaxos, probe: Probe): Service => {
  const part = group('fuzzed', protocol(), table, probe('fuzzed'));
  const exercise = async (node: Caller): Promise<void> => {
    await node.of(part).query({ key: 'none' }, { consistency: 'sequential' });
    await node.of(part).upgrade();
    await firstValueFrom(node.of(part).changes$({ begin: 'state' }));
  };
  return { ...tableOf(part, (node) => node.of(part)), exercise };
};

const decision = (protocol: typeof synod | typeof fastSynod, probe: Probe): Service => {
  const part = group('fuzzed', protocol<number>(), probe('fuzzed'));
  /** The fuzzer's messages may decide it. */
  const undecided = group('undecided', protocol<number>(), probe('undecided'));
  return {
    parts: [part, undecided],
    write: (node, _, value) => node.of(part).propose(value),
    async read(node) {
      await node
        .of(undecided)
        .learn({ deadline: 100 })
        .catch(() => {});
      return node.of(part).learn();
    },
  };
};

class Cell extends DurableActor {
  state = { value: 0 };
  values = history<number>(this, 'values');

  set(value: number): number {
    this.values.append(value);
    return (this.state.value = value);
  }

  async get(): Promise<number> {
    return this.state.value;
  }
}

/** Creates each service with the fuzzer's `groupPart`. */
type Services = Readonly<Record<string, (probe: Probe) => Service>>;

export const PROTOCOLS: Services = {
  'Multi-Paxos': (probe) => log(multiPaxos, probe),
  'Fast Paxos': (probe) => log(fastPaxos, probe),
  EPaxos(probe) {
    const part = group(
      'fuzzed',
      epaxos(table, { command: ({ set }) => set.key, query: ({ key }) => key }, { confirm: false }),
      probe('fuzzed'),
    );
    return tableOf(part, (node) => node.of(part));
  },
  'Speculative Paxos'(probe) {
    const part = group('fuzzed', speculativePaxos(table, { confirm: false }), probe('fuzzed'));
    return tableOf(part, (node) => node.of(part));
  },
  registers(probe) {
    const part = group('fuzzed', register<number>({ changes: { set: (_, value) => value as number } }), probe('fuzzed'));
    return {
      parts: [part],
      write: async (node, key, value) =>
        node
          .of(part)
          .call(key, 'set', value)
          .then(() => value),
      read: async (node, key) => (await node.of(part).read(key)).value,
    };
  },
  'single-decree Paxos': (probe) => decision(synod, probe),
  'single-decree Fast Paxos': (probe) => decision(fastSynod, probe),
};

export const SERVICES: Services = {
  ...PROTOCOLS,
  locks() {
    const part = group('locks', multiPaxos(), lockTable());
    return {
      parts: [part],
      async write(node, lock, value) {
        // The client's leases expire during the test, and the members' do not.
        await node.of(part).submit({ do: 'acquire', lock, holder: `${value}`, lease: lock === 'web' ? 100 : 3_600_000 });
        return `${value}`;
      },
      read: async (node, lock) => (await node.of(part).query(lock))?.holder,
    };
  },
  'durable actors'() {
    const part = durableActors({ actors: { Cell } });
    const echo = actor<{ kind: 'echo' }, { kind: 'echo' }>({
      name: 'echo',
      behavior: (mailbox$) =>
        mailbox$.pipe(
          mergeMap(({ from, message }) => (message.kind === 'echo' ? of({ effect: 'send', to: from, message } as const) : EMPTY)),
        ),
    });
    return {
      parts: [part, echo],
      write: (node, key, value) => node.of(part).Cell(key).set(value),
      read: (node, key) => node.of(part).Cell(key).get(),
      async exercise(node) {
        const { Cell: cells, deadLetters } = node.of(part);
        await Promise.all([node.of(echo).ask({ kind: 'echo' }, { node: 'b' }), deadLetters.discard('none'), cells.keys()]);
        await cells('web', { idempotencyKey: 'once' }).set(7);
        await firstValueFrom(cells.state$('web'));
        await cells.history('web', 'values');
        await cells.delete('web');
      },
    };
  },
};
