import { decorate, multiPaxos, type Part, replicated } from '@synod/core';
import { type ActorContext, type Effects, type Envelope, fields, type Message } from '@synod/core/consensus';
import { Kind, type LogVariant, plugin, type RoleActor, type RoleContext, replicatedLog } from '@synod/core/multi-paxos';
import { fastPaxos, fastPaxosLog } from '@synod/fast-paxos';
import { merge, of, tap } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

type RoleName = 'proposer' | 'leader' | 'acceptor' | 'learner';
type Marked = Message & { readonly mark?: number };

/** The kinds that 0.12 added, by the role that receives them. */
const KINDS: Readonly<Record<RoleName, readonly string[]>> = {
  proposer: ['synod:queueStatus'],
  leader: ['synod:executionReport'],
  acceptor: ['synod:persistLearnedTimer'],
  learner: ['synod:resumeExecution', 'synod:querySliceTimer', 'synod:fetchVotesTimer'],
};
const ROLES = Object.keys(KINDS) as RoleName[];
const ALL = Object.values(KINDS).flat();
const OF_MULTI_PAXOS = [Kind.queueStatus, Kind.executionReport, Kind.resumeExecution, Kind.querySliceTimer];
const MARK = 7;

const byRole = <T>(of: (role: RoleName) => T) => Object.fromEntries(ROLES.map((role) => [role, of(role)])) as Record<RoleName, T>;
const byKind = <T>(role: RoleName, of: (kind: string) => T) => Object.fromEntries(KINDS[role].map((kind) => [kind, of(kind)]));
const messages = byRole((role) => byKind(role, (kind) => fields.message<Marked>(kind, { mark: fields.u32 })));

/** Each role of the plug-in sends its kinds to the same role on a and b when it starts. */
const greetings = (role: RoleName, { address }: ActorContext) =>
  ['a', 'b'].flatMap((node) =>
    KINDS[role].map((kind) => ({ effect: 'send' as const, to: address(role, node), message: { kind, mark: MARK } })),
  );

const greet = (role: RoleName, context: ActorContext, effects: Pick<Effects, 'send'>): void => {
  for (const { to, message } of greetings(role, context)) effects.send(to, message);
};

type Receive = (message: Marked) => void;

const handlers = (receive: Receive): Part =>
  plugin({
    name: 'old/1',
    messages,
    roles: byRole((role) => ({
      ...byKind(role, () => receive),
      start: ({ context, effects }: RoleContext) => greet(role, context, effects),
    })),
  });

const actors = (receive: Receive): Part =>
  plugin({
    name: 'old/1',
    messages,
    roles: byRole(
      (role): RoleActor =>
        (mailbox$, context, builtIn) => {
          const receiving$ = mailbox$.pipe(tap(({ message }) => ALL.includes(message.kind) && receive(message)));
          return merge(builtIn(receiving$, context), of(...greetings(role, context)));
        },
    ),
  });

const variant = (receive: Receive, base?: LogVariant): LogVariant => ({
  ...{ name: 'old/1', base, rolling: true, wire: messages },
  besides: byRole((role) => (_: unknown, context: ActorContext, effects: Effects) => ({
    ...byKind(role, () => receive),
    start: () => greet(role, context, effects),
  })),
});

/** Runs slow commands and reads, which cause the built-in messages. Returns the kinds of those that each node has received. */
const runSlowCalls = async (protocolOf: (id: string) => Part, pluginsOf: (id: string) => Part[]) => {
  const builtIn = new Map<string, Set<string>>();
  const groups = new Map<string, ReturnType<typeof groupOf>>();
  const groupOf = (id: string) => {
    const kinds = new Set<string>();
    builtIn.set(id, kinds);
    const record = ({ message }: Envelope<Marked>): void => {
      if (message.mark === undefined) kinds.add(message.kind);
    };
    const spies = ROLES.map((role) => decorate(role, (actor) => (mailbox$, context) => actor(mailbox$.pipe(tap(record)), context)));
    const work = (total: number): number => {
      cluster.spend(id, 40);
      return total;
    };
    return replicated(
      {
        name: 'counter',
        protocol: protocolOf(id) as ReturnType<typeof multiPaxos>,
        initial: { total: 0 },
        commands: { add: (value) => work(++value.total) },
        reads: { total: (value) => work(value.total) },
      },
      ...pluginsOf(id),
      ...spies,
    );
  };
  const cluster: VirtualCluster = new VirtualCluster({ parts: (id) => [groups.set(id, groupOf(id)).get(id) as Part] });
  cluster.startAll();
  const clients = [...groups].map(([id, group]) => cluster.node(id).of(group));
  const calls = <T>(call: (client: (typeof clients)[number]) => Promise<T>): Promise<T[]> =>
    cluster.settle(Promise.all(clients.flatMap((client) => Array.from({ length: 10 }, () => call(client)))));
  for (const _ of [1, 2]) await calls((client) => client.add(undefined, { deadline: 60_000 }));
  expect(await calls((client) => client.total(undefined, { deadline: 60_000 }))).toEqual(Array(30).fill(60));
  // An acceptor of Fast Paxos persists its learned entries after a second.
  cluster.run(1500);
  expect(cluster.log.filter((line) => /refused/.test(line))).toEqual([]);
  return builtIn;
};

describe.each([
  ['Multi-Paxos', multiPaxos, undefined],
  ['Fast Paxos', fastPaxos, fastPaxosLog()],
])('under %s', (_, protocol, base) => {
  test.each(['handlers', 'actors', 'a rolling variant'] as const)(
    'a plug-in of %s declares the kinds that 0.12 added, on two of three nodes',
    async (form) => {
      const received: Marked[] = [];
      const receive: Receive = (message) => void received.push(message);
      const part = form === 'a rolling variant' ? undefined : { handlers, actors }[form](receive);
      const builtIn = await runSlowCalls(
        (id) => (id !== 'c' && part === undefined ? replicatedLog(variant(receive, base)) : protocol()),
        (id) => (id !== 'c' && part !== undefined ? [part] : []),
      );

      expect(new Set(received.map(({ kind, mark }) => `${kind} ${mark}`))).toEqual(new Set(ALL.map((kind) => `${kind} ${MARK}`)));
      const withPlugin = [...(builtIn.get('a') ?? []), ...(builtIn.get('b') ?? [])];
      expect(withPlugin.filter((kind) => ALL.includes(kind))).toEqual([]);
      expect(withPlugin).toEqual(expect.arrayContaining(OF_MULTI_PAXOS.map((kind) => `synod:${kind}`)));
      expect([...(builtIn.get('c') ?? [])]).toEqual(
        expect.arrayContaining(['synod:queueStatus', 'synod:resumeExecution', 'synod:querySliceTimer']),
      );
      if (base !== undefined) expect(withPlugin).toContain('synod:persistLearnedTimer');
    },
  );
});

test('a plug-in that does not declare such a kind handles the built-in message', async () => {
  const handled = new Set<string>();
  const handle = (message: Message, from: Parameters<RoleContext['delegate']>[1], { delegate }: RoleContext): void => {
    handled.add(message.kind);
    delegate(message, from);
  };
  const roles = {
    proposer: { queueStatus: handle },
    leader: { executionReport: handle },
    learner: { resumeExecution: handle },
  };
  const part = plugin({ name: 'audit/1', roles });
  await runSlowCalls(
    () => multiPaxos(),
    () => [part],
  );
  expect(handled).toEqual(new Set([Kind.queueStatus, Kind.executionReport, Kind.resumeExecution]));
});

test('a variant cannot replace a role of such a plug-in', () => {
  const replacing: LogVariant = { name: 'own/1', base: variant(() => {}), proposer: fastPaxosLog().proposer };
  expect(() => replicatedLog(replacing)).toThrow(
    expect.objectContaining({ code: 'BAD_OPTION', message: expect.stringContaining('"synod:queueStatus"') }),
  );
});
