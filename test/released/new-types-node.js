/** One node with a value and an actor, from the build at the URL `root`. It sends, stores and returns the types that log format 12 adds. */
const { root, self, members, transport, directory } = JSON.parse(process.argv[2]);
const load = (name) => import(new URL(`packages/${name}/dist/index.js`, root));
const { colocated, logger, replicated, silentLogger, startNode } = await load('core');
const { DurableActor, durableActors } = await load('durable-actors');
const { fileStorage } = await load('storage-file');
const { tcpTransport } = await load('transport-tcp');

const LONG = { deadline: 120_000 };
const SAMPLES = { instant: () => new Temporal.Instant(5n), halves: () => Float16Array.of(0.5), text: () => 'a' };

class Cell extends DurableActor {
  state = { parts: [] };
  put(part) {
    this.state.parts.push(part);
  }
  all() {
    return this.state.parts;
  }
}

const cells = durableActors({ actors: { Cell } });
const list = replicated({
  initial: { parts: [] },
  commands: { put: (value, part) => void value.parts.push(part) },
  reads: { all: (value) => value.parts, typeOf: (_, part) => part.constructor.name },
});
let node;

/** Resolves with the result, or with the code and message of the error. */
const outcomeOf = (call) =>
  Promise.try(call).then(
    (result) => ({ result }),
    ({ code, message }) => ({ code, message }),
  );

const requests = {
  start: async () => {
    const storage = members.includes(self) ? [fileStorage({ directory })] : [];
    node = await startNode(
      { self, cluster: colocated(members) },
      tcpTransport(transport.options),
      ...storage,
      logger(silentLogger),
      cells,
      list,
    );
  },
  command: (...names) => Promise.all(names.map((name) => outcomeOf(() => node.of(list).put(SAMPLES[name](), LONG)))),
  read: (name) => outcomeOf(() => node.of(list).typeOf(SAMPLES[name](), LONG)),
  call: (key, name) => outcomeOf(() => node.of(cells).Cell(key, LONG).put(SAMPLES[name]())),
  value: async () => (await node.of(list).all(undefined, LONG)).map(String),
  state: async (key) => (await node.of(cells).Cell(key, LONG).all()).map(String),
};

process.on('disconnect', () => process.exit());
process.on('message', async ({ id, name, args }) => process.send({ id, result: await requests[name](...args) }));
process.send({ id: 0 });
