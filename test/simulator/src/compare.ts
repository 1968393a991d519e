import { exitOnBrokenPipe, exitWithError, numberFrom, onlyOptions } from '../../../packages/redis-store/dist/cli-helpers.js';
import { measureOverNats } from './over-nats.js';
import { COMPARED, costsOf } from './protocol-costs.js';
import { latencyTable, trafficTable } from './regions/regional-costs.js';

const HELP = `npm run compare -- [--nats | --regions] [--seconds N]

Prints the cost of a command for each protocol, on three and five nodes, in virtual time with 5 ms between nodes: the message delays at
the leader (or fastest node), at the other nodes, and while all nodes write the same key; the frames and syncs of the whole cluster for a
command from a non-leader; and the outage when a node crashes.

With --nats, measures instead the latency of Speculative Paxos and Multi-Paxos at each of three nodes, over a local nats-server, for N
seconds each (default: 6).

With --regions, compares instead Multi-Paxos and Fast Paxos between cloud regions, in virtual time: the mean latency of writes during N
seconds (default: 6), and how many times a command crosses the network.
`;

const COLUMNS = ['nodes', 'protocol', 'leader', 'others', 'same key', 'frames', 'syncs', 'outage ms'];

const LEGEND = `
In virtual time, with 5 ms from node to node, and disks that take no time. Less is better everywhere.
leader     message delays until a caller has the answer, at the node that leads or serves best (1 is 5 ms); the median
others     the same at the other nodes
same key   the same there, while all nodes write the same key
frames     sent by all nodes together for one command from another node than the first
syncs      of all disks together, for the same
outage ms  how long callers of the others wait at most when the machine of any one node dies
(broker)   over a transport that brings all nodes what any of them sends in one order`;

const NATS_LEGEND = `
leader ms, others ms  how long a caller waits, at the node that leads and at the others; the medians
commands              that were executed meanwhile
taken back            executions that were undone, since most nodes had received the commands in another order`;

const line = (cells: readonly (string | number)[]): string =>
  cells.map((cell, i) => (i === 1 ? String(cell).padEnd(25) : String(cell).padStart(9))).join(' ');

exitOnBrokenPipe();
try {
  const given = onlyOptions({
    help: { type: 'boolean', short: 'h' },
    nats: { type: 'boolean' },
    regions: { type: 'boolean' },
    seconds: { type: 'string' },
  });
  const seconds = numberFrom('seconds', given.seconds ?? '6', 0.1, 3600);
  if (given.help) console.log(HELP);
  else if (given.regions) {
    for (const row of latencyTable(1000 * seconds)) console.log(row);
    console.log();
    for (const row of trafficTable()) console.log(row);
  } else if (given.nats) {
    const measured = await measureOverNats(seconds);
    console.log(line(['nodes', 'protocol', 'leader ms', 'others ms', 'commands', 'taken back']));
    for (const { protocol, leader, others, commands, takenBack } of measured)
      console.log(line([3, protocol, leader.toFixed(2), others.toFixed(2), commands, takenBack]));
    console.log(NATS_LEGEND);
  } else {
    console.log(line(COLUMNS));
    for (const nodes of [3, 5])
      for (const protocol of COMPARED) {
        const { best, others, contended, frames, syncs, outage } = costsOf(protocol, nodes);
        const cells = [best, others, contended, frames, syncs].map((value) => value.toFixed(1));
        console.log(line([nodes, protocol, ...cells, outage.toFixed(0)]));
      }
    console.log(LEGEND);
  }
} catch (error) {
  exitWithError(error);
}
