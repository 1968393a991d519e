import { onTestFinished, vi } from 'vitest';
import { UpgradingAdmission } from '../../packages/core/src/consensus/enrolment/upgrading-admission.js';
import { BarrierEntryProposer } from '../../packages/core/src/consensus/multi-paxos/leader/phase-2/barrier-entry-proposer.js';
import type { Phase2 } from '../../packages/core/src/consensus/multi-paxos/leader/phase-2/proposals.js';
import { LegacyLogGate } from '../../packages/core/src/node/startup/legacy-log-gate.js';
import {
  type Entry,
  EntryType,
  emptyEntry,
  OLDEST_LIVE_FORMAT,
  THROWN_RESULT_FORMAT,
} from '../../packages/core/src/replication/log/entry.js';

const spies: { mockRestore(): void }[] = [];

/** Ends `writeLegacyFormat` and `keepValueFormat7`. The next leader that is elected then switches its log. */
export const endLegacyFormat = (): void => {
  for (const spy of spies.splice(0)) spy.mockRestore();
};

/** Returns the settings of a log in `format`. For one below 11, calls `writeLegacyFormat` instead. */
export const settingsFor = (format: number): { readonly format?: number } => {
  if (format >= OLDEST_LIVE_FORMAT) return { format };
  writeLegacyFormat(format);
  return {};
};

/** Keeps the values of EPaxos and Speculative Paxos in format 7, as a member of an earlier release does, while `isHeld` returns true. */
export const keepValueFormat7 = (isHeld = (): boolean => true): void => keepValueFormat(7, isHeld);

/** Like `keepValueFormat7`, for any format. */
export const keepValueFormat = (format: number, isHeld = (): boolean => true): void => {
  const { get } = Object.getOwnPropertyDescriptor(UpgradingAdmission.prototype, 'commonFormat') as PropertyDescriptor;
  spies.push(
    vi.spyOn(UpgradingAdmission.prototype, 'commonFormat', 'get').mockImplementation(function (this: UpgradingAdmission) {
      const held = format === 7 ? 0 : format;
      return Math.min(get?.call(this), isHeld() ? held : Number.POSITIVE_INFINITY);
    }),
  );
  onTestFinished(endLegacyFormat);
};

/**
 * Makes the leaders in this process write their logs in a `format` below 11, as earlier releases did, so that a test can check how such
 * entries execute. It lasts until the test ends, or until `endLegacyFormat`.
 */
export const writeLegacyFormat = (format: number): void => {
  endLegacyFormat();
  const inFormat = (entry: Entry): Entry => {
    if (entry.type !== EntryType.Barrier) return entry;
    return format === 1 ? emptyEntry(EntryType.Noop, entry.time) : { ...entry, payload: entry.payload.with(0, format) };
  };
  const { proposeAfter } = BarrierEntryProposer.prototype;
  spies.push(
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
  );
  onTestFinished(endLegacyFormat);
};
