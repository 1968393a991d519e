import { type ApplyEvent, EntryType } from '@synod/core/consensus';
import type { Invariant } from '@synod/core/simulation';
import { formatOf } from '../../../../packages/core/dist/replication/log/entry.js';

/**
 * FormatAsAsked: a log keeps its format until an upgrade is requested, since some nodes may run older programs that cannot read the new
 * one.
 */
export const formatAsAsked = (isUpgraded: () => boolean): Invariant => ({
  name: 'FormatAsAsked',
  watch: (report) => {
    let first: number | undefined;
    return {
      traces: ['apply'],
      traced: (_node, event) => {
        const { entry, slot, late } = event as ApplyEvent;
        if (entry.type !== EntryType.Barrier || late || isUpgraded()) return;
        const format = formatOf(entry) ?? 1;
        first ??= format;
        // A leader that has not executed the log yet names a lower format, which has no effect.
        if (format > first) report(`slot ${slot} has format ${format}, in a log of format ${first}, and nobody asked for that`);
      },
    };
  },
});
