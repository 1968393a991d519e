// A node whose faults a test controls over HTTP. `deployment.ts` passes its settings as JSON.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { group, memoryBudget, multiPaxos, register, replicated, SynodError, startNode, topology } from '@synod/core';
import { operator } from '@synod/operator';
import { FileStorage, fileStorage } from '@synod/storage-file';
import { TcpTransport, tcpTransport } from '@synod/transport-tcp';
import { BehaviorSubject, concatMap, first } from 'rxjs';
import { COUNTER, counter } from './groups.mjs';

const LOG_BYTES = 8000;
const MEMORY_BUDGET_BYTES = 192 * 2 ** 20;

const { self, roles, peers, operators, controlPort, directory, program } = JSON.parse(process.argv[2]);

const fault$ = new BehaviorSubject('none');
const { append, checkpoint, freeBytes } = FileStorage.prototype;
Object.assign(FileStorage.prototype, {
  append(records) {
    return fault$.pipe(
      first((fault) => fault !== 'hung disk'),
      concatMap(() => append.call(this, records)),
    );
  },
  checkpoint(...args) {
    return fault$.pipe(
      first((fault) => fault !== 'hung snapshot'),
      concatMap(() => checkpoint.apply(this, args)),
    );
  },
  freeBytes() {
    return fault$.value === 'full disk' ? 5_000_000 : freeBytes.call(this);
  },
});
const { send } = TcpTransport.prototype;
TcpTransport.prototype.send = function (node, frame) {
  return fault$.value === 'lost frames' || send.call(this, node, frame);
};
const ballast = [];
fault$.subscribe((fault) => ballast.splice(0, 1, ...(fault === 'full memory' ? [Buffer.alloc(MEMORY_BUDGET_BYTES)] : [])));

const PROGRAMS = {
  log: async () => [counter],
  memory: async () => [counter, memoryBudget(MEMORY_BUDGET_BYTES)],
  threads: async () => [
    counter,
    (await import('@synod/threads')).threads(1, new URL('groups.mjs', import.meta.url), { timeout: Infinity }),
  ],
  'short log': async () => [replicated({ ...COUNTER, protocol: multiPaxos({ snapshot: { bytes: 2000 }, logBytes: LOG_BYTES }) })],
  epaxos: async () => {
    const { epaxos } = await import('@synod/epaxos');
    return [replicated({ ...COUNTER, protocol: epaxos({ command: () => 'total', query: () => 'total' }) })];
  },
  register: async () => [group('counter', register())],
};
const [served, ...parts] = await PROGRAMS[program]();

const node = await startNode(
  { self, cluster: topology(roles) },
  tcpTransport({ listen: peers[self], peers }),
  fileStorage({ directory }),
  operator({ listen: operators[self], nodes: operators }),
  served,
  ...parts,
);

const client = () => node.of(served);
const isRegister = program === 'register';
const ACTIONS = {
  write: (deadline) =>
    isRegister ? client().change('total', (total = 0) => total + 1, undefined, { deadline }) : client().add(undefined, { deadline }),
  read: (deadline) => (isRegister ? client().read('total', { deadline }) : client().total(undefined, { deadline })),
  fill: () => client().add('x'.repeat(2 * LOG_BYTES), { deadline: 600_000 }),
  crash: () => void client().crash(undefined, { deadline: 600_000 }),
  block: (file) => void client().block(file, { deadline: 600_000 }),
  fault: (name) => fault$.next(name),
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
console.log('started');
