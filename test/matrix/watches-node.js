/** One node with a replicated value. It reports its warnings, and watches the keys that its parent requests. */
const { self, members, transport, directory } = JSON.parse(process.argv[2]);
const load = (name) => import(`@synod/${name}`);
const { colocated, logger, replicated, silentLogger, startNode, watch$ } = await load('core');
const { fileStorage } = await load('storage-file');
const createTransport = (await load(`transport-${transport.kind}`))[`${transport.kind}Transport`];

const LONG = { deadline: 120_000 };

const rounds = replicated({
  name: 'rounds',
  initial: new Map(),
  commands: {
    // Idempotent, so that a write with an unknown outcome can be repeated.
    set: (value, { keys, round }) => {
      for (let key = 0; key < keys; key++) value.set(key, Math.max(round, value.get(key) ?? 0));
    },
  },
  reads: { get: (value, key) => [key, value.get(key) ?? 0] },
});
const warn = (warning) => process.send({ warning: `${self}: ${warning}` });
/** The last round that the watch of each key has emitted. */
const seen = [];
let node;

const requests = {
  start: async () => {
    node = await startNode(
      { self, cluster: colocated(members) },
      createTransport(transport.options),
      ...(members.includes(self) ? [fileStorage({ directory })] : []),
      logger({ ...silentLogger, warn, error: warn }),
      rounds,
    );
  },
  watch: (keys) => {
    for (let key = 0; key < keys; key++) {
      seen[key] = -1;
      watch$(node.of(rounds), 'get', key).subscribe({
        next: ([found, round]) => {
          if (found !== key || round <= seen[key]) process.send({ violation: `${key} emitted ${found}: ${round} after ${seen[key]}` });
          seen[key] = round;
        },
        error: (error) => process.send({ violation: `${key} failed: ${error.message}` }),
      });
    }
  },
  set: (keys, round) =>
    node
      .of(rounds)
      .set({ keys, round }, LONG)
      .then(
        () => true,
        () => false,
      ),
  countAt: (round) => seen.filter((each) => each === round).length,
  status: () => node.status().groups.rounds,
  stop: () => node.stop(),
};

process.on('message', async ({ id, name, args }) => process.send({ id, result: await requests[name](...args) }));
process.send({ id: 0 });
