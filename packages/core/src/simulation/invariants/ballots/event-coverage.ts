import type { TraceEvent } from '../../../actor/effect.js';
import type { Coverage } from '../../../consensus/simulation-observer-types.js';

/** Creates a coverage goal that counts the traced events named `event` that satisfy `counts`. */
export const eventCoverage = <Event extends TraceEvent>(
  name: string,
  event: Event['event'],
  counts: (event: Event) => boolean = () => true,
): Coverage => ({
  name,
  watch: (seen) => ({
    traces: [event],
    traced: (_node, traced) => {
      if (counts(traced as Event)) seen();
    },
  }),
});
