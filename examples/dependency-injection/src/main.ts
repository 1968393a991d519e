import { Container, ContainerModule } from 'inversify';
import { colocated, METRICS, MemoryNetwork, memoryStorage, memoryTransport, parentContainer, startNode } from 'synod';
import { ledger } from './ledger.js';
import { Statistics, Tariff } from './services.js';

const app = new Container();
app.bind(Tariff).toSelf().inSingletonScope();

// Each node loads this module into its own container.
const statistics = new ContainerModule(({ bind }) => {
  bind(METRICS).to(Statistics).inSingletonScope();
});

const cluster = colocated(['a', 'b', 'c']);
const network = new MemoryNetwork();
const start = (self: string) =>
  startNode({ self, cluster }, parentContainer(app), memoryTransport(network), memoryStorage(), statistics, ledger);
const [a, b, c] = await Promise.all([start('a'), start('b'), start('c')]);

console.log('a deposits 10:', await a.of(ledger).submit({ deposit: 10 }, { deadline: 60_000 }));
console.log('b reads:', await b.of(ledger).query('balance', { deadline: 60_000 }));

for (const node of [a, b, c]) await node.stop();
await app.unbindAllAsync();
