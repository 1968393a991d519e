import { colocated, group, stateMachine } from 'synod';
import { allFaults, exactlyOnce, linearizableList, listWorkload, RecordingMachine, rough, simulate } from 'synod/core/simulation';
import { CollisionRate, fastMode, fastPaxos } from 'synod/fast-paxos';
import { fastPaxosCoverage, fastPaxosInvariants } from 'synod/fast-paxos/simulation';
import { logStorage } from 'synod/storage-file/log';
import { homeQuorums, homeSite } from './index.ts';
import { lagReports } from './lag-reports.ts';

const topology = colocated(['a', 'b', 'c', 'd', 'e']);
const home = ['a', 'b', 'c'];
// Keep the fast path open without a gain, and although commands collide, so that the recovery rule runs often.
const settings = { fast: { collisions: 0.9 } };
const keptOpen = fastMode((options) => new CollisionRate(options));

let [fast, recovered] = [0, 0];
for (let seed = 1; seed <= 5; seed++) {
  await new Promise(setImmediate); // lets V8 free the previous history
  const { verdict, coverage } = simulate({
    seed,
    duration: 5000,
    topology,
    group: ({ recorder }) => {
      const list = stateMachine(() => new RecordingMachine(recorder));
      return group('list', fastPaxos(settings), list, homeSite(home), lagReports, keptOpen);
    },
    storage: ({ disk }) => logStorage({ disk, segmentBytes: 65_536 }),
    workload: listWorkload(),
    faults: allFaults,
    network: rough,
    invariants: [exactlyOnce, linearizableList, ...fastPaxosInvariants({ topology, settings, quorums: homeQuorums(home) })],
    coverage: fastPaxosCoverage,
  });
  if (verdict.verdict !== 'passed') throw new Error(`seed ${seed}: ${verdict.verdict === 'violated' ? verdict.what : verdict.why}`);
  console.log(`seed ${seed}: passed`);
  fast += coverage['chosen at a fast step'] ?? 0;
  recovered += coverage['collision, pick free'] ?? 0;
}
console.log(`${fast} fast decisions, ${recovered} collisions resolved by the rule`);
if (fast === 0 || recovered === 0) throw new Error('the histories did not exercise the plug-in');
