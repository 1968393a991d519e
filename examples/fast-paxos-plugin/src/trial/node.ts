import { startNode } from 'synod';
import { operator } from 'synod/operator';
import { fileStorage } from 'synod/storage-file';
import { cluster, shopAt } from './deployment.ts';
import { transportFor } from './transport.ts';

const operators = { a: '127.0.0.1:7301', b: '127.0.0.1:7302', c: '127.0.0.1:7303', d: '127.0.0.1:7304' };
const [self, stage] = process.argv.slice(2) as [keyof typeof operators, string];

const node = await startNode(
  { self, cluster },
  transportFor(self),
  fileStorage({ directory: `./data/${self}` }),
  operator({ listen: operators[self] }),
  shopAt(self, stage),
);
process.on('SIGINT', () => node.stop().then(() => process.exit(0)));
console.log(`node ${self} started at stage ${stage}, as process ${process.pid}`);
