import type { Mutant } from './mutant.js';

const MULTI_PAXOS = 'packages/core/src/consensus/multi-paxos';
const LOSS_DETECTOR = `${MULTI_PAXOS}/shared/loss-detector.ts`;

export const overloadMutants: readonly Mutant[] = [
  {
    name: 'resend-on-a-plain-timer',
    file: LOSS_DETECTOR,
    find: 'return ahead === undefined || ahead.receivedAt + timeoutMs <= now;',
    replace: 'return true;',
    also: { file: LOSS_DETECTOR, find: 'Math.max(0, bytes - COVERED_BYTES)', replace: '0' },
    breaks: 'a request is not resent while the queue ahead of it is moving',
    protocol: 'multi-paxos-overload-links',
  },
  {
    name: 'no-admission-control',
    file: `${MULTI_PAXOS}/leader/admission/execution-pacer.ts`,
    find: 'return Math.max(0, this.#busyUntil - now);',
    replace: 'return 0;',
    breaks: 'a leader proposes commands no faster than the replica executes them',
    protocol: 'multi-paxos-overload-commands',
  },
  {
    name: 'dropped-batch-runs-after-later-ones',
    file: `${MULTI_PAXOS}/leader/admission/dropped-batches.ts`,
    find: 'drops.proposed = Math.max(drops.proposed, seq);',
    replace: '',
    breaks: 'a dropped batch is not proposed after a later one of its session',
    protocol: 'multi-paxos-overload-commands',
  },
  {
    name: 'late-reads-executed',
    file: `${MULTI_PAXOS}/learner/query-queue.ts`,
    find: 'const leftMs = receivedAt + timeoutMs - now;',
    replace: 'const leftMs = Infinity;',
    breaks: 'a replica does not execute a read after its deadline',
    protocol: 'multi-paxos-overload-reads',
  },
];
