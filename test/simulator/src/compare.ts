import { exitOnBrokenPipe, exitWithError, numberFrom, onlyOptions } from '../../../packages/redis-store/dist/cli-helpers.js';
import { measureOverNats } from './over-nats.js';
import { protocolTable } from './protocol-costs.js';
import { layoutGrid, MAX_GRID_RATIO } from './regions/layout-grid.js';
import { productTable } from './regions/product-delays.js';
import { latencyTable, trafficTable } from './regions/regional-costs.js';

const HELP = `npm run compare -- [--nats | --regions | --products | --grid] [--seconds N] [--seed N] [--layouts N]

Prints the cost of a command for each protocol, on three and five nodes, in virtual time with 5 ms between nodes: the message delays at
the leader (or fastest node), at the other nodes, and while all nodes write the same key; the frames and syncs of the whole cluster for a
command from a non-leader; and the outage when a node crashes.

With --nats, measures instead the latency of Speculative Paxos and Multi-Paxos at each of three nodes, over a local nats-server, for N
seconds each (default: 6).

With --regions, compares instead Multi-Paxos and Fast Paxos between cloud regions, in virtual time: the mean latency of writes during N
seconds (default: 6), and how many times a command crosses the network.

With --products, compares their message delays for durable actors, SQLite and locks.

With --grid, compares their mean latency over a grid of layouts, leaders and loads, and fails if Fast Paxos takes over ${MAX_GRID_RATIO} times as
long anywhere. --layouts sets the number of random layouts (default: 6), and --seed draws them (default: 1).
`;

const LEGEND = `
In virtual time, with 5 ms from node to node, and disks that take no time. Less is better everywhere.
Delays    one-way messages until a caller has the answer; the median. Under contention, all nodes write the same key
Frames    sent by all nodes together for one command from a follower
Syncs     of all disks together, for the same
Wait      of the callers at the other nodes, when the machine of any one node dies
(broker)  over a transport that delivers messages to all nodes in the same order`;

const NATS_LEGEND = `
leader ms, others ms  how long a caller waits, at the node that leads and at the others; the medians
commands              that were executed meanwhile
taken back            executions that were undone, since most nodes had received the commands in another order`;

const line = (cells: readonly (string | number)[]): string =>
  cells.map((cell, i) => (i === 1 ? String(cell).padEnd(25) : String(cell).padStart(9))).join(' ');

const printGrid = async (seed: number, randomLayouts: number): Promise<void> => {
  console.log(' multi ms   fast ms  ratio');
  const ratios: number[] = [];
  for (const { title, measure } of layoutGrid(seed, randomLayouts)) {
    const [multi, fast] = await measure();
    ratios.push(fast / multi);
    console.log(`${multi.toFixed(1).padStart(9)} ${fast.toFixed(1).padStart(9)}  ${(fast / multi).toFixed(3)}  ${title}`);
  }
  console.log(`${ratios.length} comparisons, with ratios from ${Math.min(...ratios).toFixed(3)} to ${Math.max(...ratios).toFixed(3)}`);
  if (Math.max(...ratios) > MAX_GRID_RATIO) process.exitCode = 1;
};

exitOnBrokenPipe();
try {
  const given = onlyOptions({
    grid: { type: 'boolean' },
    layouts: { type: 'string' },
    products: { type: 'boolean' },
    seed: { type: 'string' },
    help: { type: 'boolean', short: 'h' },
    nats: { type: 'boolean' },
    regions: { type: 'boolean' },
    seconds: { type: 'string' },
  });
  const seconds = numberFrom('seconds', given.seconds ?? '6', 0.1, 3600);
  if (given.help) console.log(HELP);
  else if (given.grid)
    await printGrid(Math.floor(numberFrom('seed', given.seed ?? '1', 0, 2 ** 32)), numberFrom('layouts', given.layouts ?? '6', 0, 1000));
  else if (given.products) for await (const row of productTable()) console.log(row);
  else if (given.regions) {
    for await (const row of latencyTable(1000 * seconds)) console.log(row);
    console.log();
    for (const row of trafficTable()) console.log(row);
  } else if (given.nats) {
    const measured = await measureOverNats(seconds);
    console.log(line(['nodes', 'protocol', 'leader ms', 'others ms', 'commands', 'taken back']));
    for (const { protocol, leader, others, commands, takenBack } of measured)
      console.log(line([3, protocol, leader.toFixed(2), others.toFixed(2), commands, takenBack]));
    console.log(NATS_LEGEND);
  } else {
    for await (const row of protocolTable()) console.log(row);
    console.log(LEGEND);
  }
} catch (error) {
  exitWithError(error);
}
