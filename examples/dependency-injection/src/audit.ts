import { Container } from 'inversify';
import { colocated, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos, parentContainer, replicated, startNode } from 'synod';
import { fastPaxos } from 'synod/fast-paxos';
import { Audit, auditedAcceptor } from './audited-acceptor.ts';

const app = new Container();
app.bind(Audit).toSelf().inSingletonScope();

for (const [name, protocol] of Object.entries({ classic: multiPaxos(), fast: fastPaxos() })) {
  const counter = replicated(
    { name, protocol, initial: { total: 0 }, commands: { add: (value, by: number) => (value.total += by) } },
    auditedAcceptor,
  );
  const cluster = colocated(['a', 'b', 'c']);
  const network = new MemoryNetwork();
  const start = (self: string) => startNode({ self, cluster }, parentContainer(app), memoryTransport(network), memoryStorage(), counter);
  const [a, b, c] = await Promise.all([start('a'), start('b'), start('c')]);

  const total = await a.of(counter).add(2, { deadline: 60_000 });
  const voters = new Set(app.get(Audit).promises.flatMap(({ group, node }) => (group === name ? node : [])));
  console.log(`${name}: total ${total}, promises audited from a majority: ${voters.size >= 2}`);
  for (const node of [a, b, c]) await node.stop();
}
