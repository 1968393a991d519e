import { countText, formatList } from '@synod/operator/internal/browser';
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
  const { leader, chosen, told: reports } = groupView ?? {};
  // Leaderless protocols report no leader ballot.
  const hasLeaders = leader !== undefined || [...(reports?.values() ?? [])].some(({ ballot }) => ballot !== undefined);
  const ballotAge = ballotAgeText(seen, group);
  const commands = [...rates.values()].reduce((sum, nodeRates) => sum + (nodeRates.commands[group] ?? 0), 0);
  const lag = groupView && largestLagText(groupView, view);
  return (
    <dl class="numbers">
      {hasLeaders && (
        <div>
          <dt>leader</dt>
          <dd>
            {leader ?? 'none known'} {ballotAge !== undefined && <small>{ballotAge}</small>}
          </dd>
        </div>
      )}
      <div>
        <dt>commands per second</dt>
        <dd>
          {rates.size === 0 ? '–' : countText(Math.round(commands))}{' '}
          {rates.size > 0 && <small>of callers on {formatList([...rates.keys()].sort())}</small>}
        </dd>
      </div>
      {chosen !== undefined && (
        <div>
          <dt>entries known to be chosen</dt>
          <dd>{countText(chosen)}</dd>
        </div>
      )}
      {lag !== undefined && (
        <div>
          <dt>largest lag, in entries</dt>
          <dd>
            {lag} {lag === 'none' && <small>when each node was polled</small>}
          </dd>
        </div>
      )}
    </dl>
  );
};
