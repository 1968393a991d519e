import { countText } from '@synod/operator/internal/browser';
import { Term } from '../viewer/term.js';
import { type ActorTotals, actorTotalsOf } from './actor-totals.js';
import type { LiveView } from './live-view-builder.js';

const LABELS: readonly (readonly [keyof ActorTotals, string])[] = [
  ['actors', 'actors'],
  ['turns', 'turns since the responding nodes started'],
  ['messages', 'messages in inboxes'],
  ['timers', 'pending timers'],
  ['deadLetters', 'dead letters'],
];

/** The figures of a group of durable actors. Shows nothing for any other group. */
export const ActorsPanel = ({ seen, group }: { readonly seen: LiveView; readonly group: string }) => {
  const totals = actorTotalsOf([...(seen.view.groups.find(({ name }) => name === group)?.reports.values() ?? [])]);
  if (totals === undefined) return null;
  return (
    <dl class="numbers" aria-label="durable actors">
      {LABELS.map(([field, label]) => (
        <Term key={field} label={label}>
          {countText(totals[field])}
        </Term>
      ))}
    </dl>
  );
};
