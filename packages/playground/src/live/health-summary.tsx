import { countText, spanText } from '@synod/operator/internal/browser';
import { healthOf } from './cluster-health.js';
import { FindingItems } from './finding-items.js';
import { leadersText } from './leaders-text.js';
import type { LiveView, Sighting } from './live-view-builder.js';
import { SightedNode } from './sighted-node.js';
import { timeText } from './time-text.js';

interface VerdictProps {
  readonly seen: LiveView;
  /** True if `seen` is too old to stand for the present. */
  readonly isStale: boolean;
}

const Headline = ({ seen, isStale }: VerdictProps) => {
  const { view } = seen;
  const { isHealthy, headline } = healthOf(seen);
  if (isStale)
    return (
      <li>
        <b>? No new status since {timeText(seen.now)}.</b> The last one showed{isHealthy ? ' no problem.' : `: ${headline}`}
      </li>
    );
  if (!isHealthy) return <li class="headline">{headline}</li>;
  return (
    <li>
      <b>{headline}</b> {leadersText(view.groups)}
      {view.nodes.length === 1 ? 'It has one node.' : `All ${countText(view.nodes.length)} nodes can reach each other.`}
    </li>
  );
};

/** The health summary at the top of the page: whether the cluster serves now and, if it has problems, what to do. */
export const Verdict = ({ seen, isStale }: VerdictProps) => (
  <ul class={isStale || healthOf(seen).isHealthy ? 'caption verdict' : 'caption verdict wrong'}>
    <Headline seen={seen} isStale={isStale} />
    <FindingItems findings={seen.findings} />
  </ul>
);

/** Dates the verdict. A suspended node keeps its last status until the next request to it has timed out. */
export const StatusAge = ({ seen }: { readonly seen: LiveView }) => (
  <p class="signs">
    Based on statuses from {timeText(seen.oldestStatusAt)} or later. The nodes are polled at different times, so their counts can differ
    without any lag.
  </p>
);

interface PastProps {
  /** Undefined if the page received no data at that time. */
  readonly seen: LiveView | undefined;
  /** The time of the newest status, in ms since the epoch. */
  readonly now: number;
  readonly leave: () => void;
}

/** The verdict of the earlier time that the diagram and the figures show, with the problems of that time. */
export const PastVerdict = ({ seen, now, leave }: PastProps) => (
  <section aria-label="then">
    <h2>
      Then{seen && `, around ${timeText(seen.now)}`}{' '}
      <small>{seen && `${spanText(now - seen.now)} before the newest status, `}as in the diagram and the figures</small>
    </h2>
    <ul class="caption verdict past-verdict">
      {seen === undefined ? (
        <li>
          <b>? The page received no data at that time, so it is unknown whether the cluster served reads and writes.</b>
        </li>
      ) : (
        <>
          <Headline seen={seen} isStale={false} />
          <FindingItems findings={seen.findings.map((finding) => ({ ...finding, advice: '' }))} />
        </>
      )}
      <li>
        <button type="button" onClick={leave}>
          back to the present
        </button>
      </li>
    </ul>
  </section>
);

interface LostProps {
  /** The time of the last status, in ms since the epoch. */
  readonly since: number;
  /** The name of the node that was sending this page its live status feed until contact was lost. */
  readonly node: string;
  readonly why: string;
  readonly sightings: readonly Sighting[];
}

/** Replaces the health summary while the page receives no data, since the last known state may be stale. */
export const Unknown = ({ since, node, why, sightings }: LostProps) => (
  <ul class="caption verdict wrong">
    <li>
      <b>✗ No data since {timeText(since)}: it is unknown whether the cluster serves reads and writes.</b> The page cannot get data from
      node {node}: {why}. It keeps trying{sightings.length > 0 && ', and moves to another node if this browser reaches one'}. The diagram
      and the figures show an earlier state.
    </li>
    {sightings
      .filter(({ hasFailedSince }) => !hasFailedSince)
      .map((sighting) => (
        <SightedNode key={sighting.at} {...sighting} />
      ))}
  </ul>
);
