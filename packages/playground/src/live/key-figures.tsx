import { countText, formatList, spanText } from '@synod/operator/internal/browser';
import { electionsOf } from './elections.js';
import type { LiveView } from './live-view-builder.js';
import { largestLagText } from './replication-lag.js';

interface Props {
  readonly seen: LiveView;
  readonly group: string;
}

/** The key figures of a group: leader, throughput, chosen entries and largest lag. */
export const Numbers = ({ seen, group }: Props) => {
  const { view, paces: rates, now } = seen;
  const groupView = view.groups.find(({ name }) => name === group);
  const { leader, chosen, told: reports } = groupView ?? {};
  // Leaderless protocols report no leader ballot.
  const hasLeaders = leader !== undefined || [...(reports?.values() ?? [])].some(({ ballot }) => ballot !== undefined);
  const election = electionsOf(seen, group).find(
    ({ reporter, ballot }) => reporter === leader && ballot === reports?.get(reporter)?.ballot,
  );
  const commands = [...rates.values()].reduce((sum, nodeRates) => sum + (nodeRates.commands[group] ?? 0), 0);
  const lag = groupView && largestLagText(groupView, view);
  return (
    <dl class="numbers">
      {hasLeaders && (
        <div>
          <dt>leader</dt>
          <dd>
            {leader ?? 'none known'}{' '}
            {leader !== undefined &&
              (reports?.has(leader) ? (
                election !== undefined && <small>for {spanText(now - election.at)}</small>
              ) : (
                <small>as the others report</small>
              ))}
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
          <dd>{lag}</dd>
        </div>
      )}
    </dl>
  );
};
