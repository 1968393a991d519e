import { countText } from '@synod/operator/internal/browser';
import { Term } from '../viewer/term.js';
import { countedText } from './counted-text.js';
import { ballotAgeText } from './elections.js';
import type { LiveView } from './live-view-builder.js';
import { largestLagText } from './replication-lag.js';

interface Props {
  readonly seen: LiveView;
  readonly group: string;
}

/** The key figures of a group: leader, throughput, chosen entries and largest lag. */
export const Numbers = ({ seen, group }: Props) => {
  const { view, paces: rates } = seen;
  const groupView = view.groups.find(({ name }) => name === group);
  const { leader, chosen, reports } = groupView ?? {};
  // Leaderless protocols report no leader ballot.
  const hasLeaders = leader !== undefined || [...(reports?.values() ?? [])].some(({ ballot }) => ballot !== undefined);
  const ballotAge = ballotAgeText(seen, group);
  const commands = [...rates.values()].reduce((sum, nodeRates) => sum + (nodeRates.commands[group] ?? 0), 0);
  const lag = groupView && largestLagText(groupView, view);
  return (
    <dl class="numbers">
      {hasLeaders && (
        <Term label="leader">
          {leader ?? 'none known'} {ballotAge !== undefined && <small>{ballotAge}</small>}
        </Term>
      )}
      <Term label="commands per second">
        {rates.size === 0 ? '–' : countText(Math.round(commands))} {rates.size > 0 && <small>{countedText(seen)}</small>}
      </Term>
      {chosen !== undefined && <Term label="entries known to be chosen">{countText(chosen)}</Term>}
      {lag !== undefined && (
        <Term label="largest lag, in entries">
          {lag} {lag === 'none' && <small>when each node was polled</small>}
        </Term>
      )}
    </dl>
  );
};
