import { decorate } from '@synod/core';
import type { Coverage, Subject } from '@synod/core/simulation';
import { STREAM_THRESHOLDS, type StreamThresholds } from '../../../../packages/core/dist/consensus/multi-paxos/shared/stream-limits.js';
import { spared } from './idle-clients.js';

/** Thresholds under which the load of an ordinary history is a sustained stream, which resumes soon after each read. */
const LOW_THRESHOLDS: StreamThresholds = { maxGapMs: 200, minSlots: 2, awaitedMs: 30 };

const lowerThresholds = decorate(
  '*',
  (actor) => (mailbox$, context) => actor(mailbox$, Object.assign(context, { [STREAM_THRESHOLDS]: LOW_THRESHOLDS })),
);

/** Coverage of the arrival of a message, or the expiry of a timer, at a role. */
const received = (role: string, kind: string): Coverage => ({
  name: kind,
  overhears: [role],
  watch: (seen) => ({ traces: [], messageKinds: [kind], received: () => seen() }),
});

/** The situations of spare acceptors and of batched execution. */
export const streamCoverage: readonly Coverage[] = [
  spared,
  received('learner', 'synod:deferredExecutionTimer'),
  received('leader', 'synod:followerPermitsLag'),
  received('leader', 'synod:followerMustKeepUp'),
];

/** Makes the leader of a subject delay lone proposals for spare acceptors, and its followers batch their execution, at any load. */
export const withLowStreamThresholds = <Client>(subject: Subject<Client>): Subject<Client> => ({
  ...subject,
  besides: (parts) => [...(subject.besides?.(parts) ?? []), lowerThresholds],
  coverage: [...(subject.coverage ?? []), ...streamCoverage],
});
