import { countText, formatList, spanText } from '@synod/operator/internal/browser';
import { electionsOf } from './elections.js';
import type { LiveView } from './live-view-builder.js';

interface Props {
  readonly seen: LiveView;
  readonly group: string;
}

/** The key figures of a group: leader, throughput, chosen entries and largest lag. */
export const Numbers = ({ seen, group }: Props) => {
  const { view, paces: rates, now } = seen;
  const { leader, chosen, behind, members = [], told: reports } = view.groups.find(({ name }) => name === group) ?? {};
  // Leaderless protocols report no leader ballot.
  const hasLeaders = leader !== undefined || [...(reports?.values() ?? [])].some(({ ballot }) => ballot !== undefined);
  const election = electionsOf(seen, group).find(
    ({ reporter, ballot }) => reporter === leader && ballot === reports?.get(reporter)?.ballot,
  );
  const commands = [...rates.values()].reduce((sum, nodeRates) => sum + (nodeRates.commands[group] ?? 0), 0);
  const furthest = [...(behind ?? [])].sort(([, a], [, b]) => b - a)[0];
  const doAllServe = [...members, ...(behind?.keys() ?? [])].every((node) => reports?.get(node)?.verdict.reads);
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
          <dt>entries chosen</dt>
          <dd>{countText(chosen)}</dd>
        </div>
      )}
      {furthest !== undefined && (
        <div>
          <dt>largest lag, in entries</dt>
          <dd>{furthest[1] === 0 ? (doAllServe ? 'none' : 'unknown') : `${countText(furthest[1])} (node ${furthest[0]})`}</dd>
        </div>
      )}
    </dl>
  );
};
