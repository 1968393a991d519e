import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { emitEvent, logEvent } from '../../../status/events.js';
import type { MultiPaxosMessage } from '../messages.js';

/** Notifies the operator that replicas differ. Each `topic` is reported once, because repeats presumably have the same cause. */
export type ReportDifference = (reason: string, topic?: string) => void;

export const differenceReporter = (context: ActorContext, effects: Effects<MultiPaxosMessage>): ReportDifference => {
  const reported = new Set<string | undefined>();
  return (reason, topic) => {
    if (topic !== undefined && reported.has(topic)) return;
    reported.add(topic);
    emitEvent(effects, { event: 'replicas differ', reason });
    logEvent(context.logger, 'replicas differ', reason);
  };
};
