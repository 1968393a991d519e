// A node whose faults a test controls over HTTP. `deployment.ts` passes its settings as JSON.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import {
  decorate,
  group,
  memoryBudget,
  multiPaxos,
  register,
  replicated,
  SynodError,
  startNode,
  stateMachine,
  topology,
} from '@synod/core';
import { operator } from '@synod/operator';
import { fileStorage } from '@synod/storage-file';
import { tcpTransport } from '@synod/transport-tcp';
import { concatMap, filter, first } from 'rxjs';
import { FileStorage } from '../../../packages/storage-file/dist/log/file-storage.js';
import { TcpTransport } from '../../../packages/transport-tcp/dist/tcp-transport.js';
import { COUNTER, CounterOnDisk, counter, faults$, has } from './groups.mjs';

const LOG_BYTES = 8000;
const MEMORY_BUDGET_BYTES = 192 * 2 ** 20;

const { self, roles, peers, operators, controlPort, directory, program, faults } = JSON.parse(process.argv[2]);

faults$.next(faults);
const unless = (fault, operation) =>
  function (...args) {
    return faults$.pipe(
      first(() => !has(fault)),
      concatMap(() => operation.apply(this, args)),
    );
  };
const { open, append, checkpoint, freeBytes } = FileStorage.prototype;
Object.assign(FileStorage.prototype, {
  open: unless('hung disk', open),
  append: unless('hung disk', append),
  checkpoint: unless('hung snapshot', checkpoint),
  freeBytes() {
    return has('full disk') ? 5_000_000 : freeBytes.call(this);
  },
});
const { send } = TcpTransport.prototype;
TcpTransport.prototype.send = function (node, frame) {
  return has('lost frames') || send.call(this, node, frame);
};
const ballast = [];
faults$.subscribe(() => ballast.splice(0, 1, ...(has('full memory') ? [Buffer.alloc(MEMORY_BUDGET_BYTES)] : [])));
const isLost = ({ from, message }) =>
  (has('isolated replica') && from.role === 'learner' && from.node !== self) ||
  (has('lost snapshots') && message.kind === 'snapshotFragment');
const lossyLearner = decorate('learner', (actor) => (mailbox$, context) => actor(mailbox$.pipe(filter((each) => !isLost(each))), context));

const PROGRAMS = {
  log: async () => [counter, memoryBudget(MEMORY_BUDGET_BYTES), lossyLearner],
  'on disk': async () => [
    group(
      'counter',
      multiPaxos(),
      stateMachine(() => new CounterOnDisk()),
    ),
  ],
  threads: async () => [
    counter,
    (await import('@synod/threads')).threads(1, new URL('groups.mjs', import.meta.url), { timeout: Infinity }),
  ],
  'short log': async () => [replicated({ ...COUNTER, protocol: multiPaxos({ snapshot: { bytes: 2000 }, logBytes: LOG_BYTES }) })],
  epaxos: async () => {
    const { epaxos } = await import('@synod/epaxos');
    return [replicated({ ...COUNTER, protocol: epaxos({ command: () => 'total', query: () => 'total' }, { confirm: false }) })];
  },
  register: async () => [group('counter', register())],
};
const [served, ...parts] = await PROGRAMS[program]();

let client;
const CALLS = {
  register: {
    write: (deadline) => client.change('total', (total = 0) => total + 1, undefined, { deadline }),
    read: (deadline) => client.read('total', { deadline }),
  },
  'on disk': { write: (deadline) => client.submit(1, { deadline }), read: (deadline) => client.query(0, { deadline }) },
};
const ACTIONS = {
  write: (deadline) => client.add(undefined, { deadline }),
  read: (deadline) => client.total(undefined, { deadline }),
  ...CALLS[program],
  fill: () => client.add('x'.repeat(2 * LOG_BYTES), { deadline: 600_000 }),
  crash: () => void client.crash(undefined, { deadline: 600_000 }),
  block: (file) => void client.block(file, { deadline: 600_000 }),
  faults: (names) => faults$.next(names),
};

const control = createServer(async (request, response) => {
  const [action, argument] = await json(request);
  try {
    await ACTIONS[action](argument);
    response.end('ok');
  } catch (error) {
    response.end(error instanceof SynodError ? `refused: ${error.code}` : error.stack);
  }
});
await once(control.listen(controlPort, '127.0.0.1'), 'listening');
const starting = startNode(
  { self, cluster: topology(roles) },
  tcpTransport({ listen: peers[self], peers }),
  fileStorage({ directory }),
  operator({ listen: operators[self], nodes: operators }),
  served,
  ...parts,
);
if (has('hung disk')) console.log('started');
const node = await starting;
client = node.of(served);
// The test kills a node that has failed.
node.failure$.subscribe(() => {});
console.log('started');
