import { runAndExit } from '../node-process.ts';
import { measure } from './measure.ts';

const HELP = `The same requests on 3, 5, 7 and 9 processes: the CPU cost of a request on the busiest one, and the resulting throughput bound for
as many machines.

The argument is the seconds per run (default: 26), most of it warm-up. All processes share this machine, so more of them are no
faster here. With one machine per process, the CPU of the busiest limits throughput to the bound; disks and networks may set a
lower one. Other programs that are busy meanwhile make every figure worse. Nothing is left behind, even if you press Ctrl-C.
`;

const ALL = ['proposer', 'leader', 'acceptor', 'learner'];
/** Every acceptor is a learner too: otherwise the log would grow whenever a serving node is down. */
const VOTING_LEADER = ['leader', 'acceptor', 'learner'];
const LEADER = ['leader'];
const VOTER = ['acceptor', 'learner'];
const SERVER = ['proposer', 'learner'];

/** The roles of each process, keyed by the rationale. Requests go to all proposers, and any one process may fail. */
const LAYOUTS: Readonly<Record<string, readonly (readonly string[])[]>> = {
  'three must vote if one may fail, so each has every role': [ALL, ALL, ALL],
  'to serve a request costs more than to decide it, so two more serve': [ALL, ALL, ALL, SERVER, SERVER],
  'the leader is the busiest, so requests go to four others': [VOTING_LEADER, VOTING_LEADER, VOTING_LEADER, SERVER, SERVER, SERVER, SERVER],
  'the leader is the busiest again, so others vote': [LEADER, LEADER, VOTER, VOTER, VOTER, SERVER, SERVER, SERVER, SERVER],
};

const [first = '26'] = process.argv.slice(2);
if (first === '--help' || first === '-h') console.log(HELP);
else if (!(Number(first) > 0 && Number(first) <= 600)) {
  console.error(`found ${JSON.stringify(first)}; expected a number of seconds up to 600, or --help`);
  process.exitCode = 2;
} else
  await runAndExit(async (directory) => {
    for (const [rationale, nodes] of Object.entries(LAYOUTS)) {
      console.log(`${nodes.length} processes: ${rationale}`);
      await measure(directory, nodes, Number(first));
    }
  });
