import { onTestFinished, vi } from 'vitest';
import { BarrierEntryProposer } from '../../packages/core/src/consensus/multi-paxos/leader/phase-2/barrier-entry-proposer.js';
import type { Phase2 } from '../../packages/core/src/consensus/multi-paxos/leader/phase-2/proposals.js';
import { LegacyLogGate } from '../../packages/core/src/node/startup/legacy-log-gate.js';
import { type Entry, EntryType, emptyEntry, THROWN_RESULT_FORMAT } from '../../packages/core/src/replication/log/entry.js';

/**
 * Makes the leaders in this process write their logs in a `format` below 11, as earlier releases did, so that a test can check how such
 * entries execute. It lasts until the test ends, or the returned function is called. The next leader that is elected then switches the log.
 */
export const writeLegacyFormat = (format: number): (() => void) => {
  const inFormat = (entry: Entry): Entry => {
    if (entry.type !== EntryType.Barrier) return entry;
    return format === 1 ? emptyEntry(EntryType.Noop, entry.time) : { ...entry, payload: entry.payload.with(0, format) };
  };
  const { proposeAfter } = BarrierEntryProposer.prototype;
  const spies = [
    vi.spyOn(LegacyLogGate.prototype, 'isWaiting', 'get').mockReturnValue(false),
    vi.spyOn(BarrierEntryProposer.prototype, 'proposeAfter').mockImplementation(function (this: BarrierEntryProposer, ...args) {
      const phase2: Phase2 = Reflect.get(this, 'phase2');
      const propose = (entries: readonly Entry[]): void => phase2.propose(entries.map(inFormat));
      Object.assign(this, {
        phase2: new Proxy(phase2, { get: (target, key) => (key === 'propose' ? propose : Reflect.get(target, key)) }),
        newFields: () => undefined,
        proposeFields: () => {},
        ...(format < THROWN_RESULT_FORMAT && { initialState: () => undefined }),
      });
      if (format === 1) Object.defineProperty(this, 'firstBallot', { value: undefined });
      proposeAfter.apply(this, args);
    }),
  ];
  const end = (): void => {
    for (const spy of spies.splice(0)) spy.mockRestore();
  };
  onTestFinished(end);
  return end;
};
