import { colocated, multiPaxos, type Part, replicated } from 'synod';
import { election } from 'synod/core/multi-paxos';
import { compareLatency } from 'synod/core/simulation';
import { fastPaxos } from 'synod/fast-paxos';
import { paysOff } from './pays-off.ts';

const leader = election(() => ['oregon']);
const counterOn = (protocol: ReturnType<typeof multiPaxos>, ...plugins: Part[]) =>
  replicated({ protocol, initial: { total: 0 }, commands: { add: (value) => ++value.total } }, leader, ...plugins);

const results = await compareLatency({
  cluster: colocated(['virginia', 'ohio', 'oregon', 'ireland', 'frankfurt']),
  roundTripMs: {
    virginia: { ohio: 12, oregon: 66, ireland: 70, frankfurt: 90 },
    ohio: { oregon: 50, ireland: 80, frankfurt: 100 },
    oregon: { ireland: 120, frankfurt: 142 },
    ireland: { frankfurt: 24 },
  },
  candidates: { classic: counterOn(multiPaxos()), fast: counterOn(fastPaxos()), paysOff: counterOn(fastPaxos(), paysOff) },
  write: (counter) => counter.add(),
  callers: ['virginia', 'ohio', 'ireland'].map((node) => ({ node, perSecond: 0.5 })),
  warmUpMs: 20_000,
});
for (const [name, { mean, p99 }] of Object.entries(results)) console.log(`${name}: mean ${mean.toFixed(0)} ms, p99 ${p99.toFixed(0)} ms`);
