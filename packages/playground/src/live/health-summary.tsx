import { countText, type Finding, spanText } from '@synod/operator/internal/browser';
import { healthOf } from './cluster-health.js';
import { leadersText } from './leaders-text.js';
import type { LiveView, Sighting } from './live-view-builder.js';
import { withSameAdvice } from './merge-findings.js';
import { pageUrlAt } from './read-token.js';

export const timeText = (time: number): string => new Date(time).toLocaleTimeString('en-GB');

const FindingItems = ({ findings }: { readonly findings: readonly Finding[] }) => (
  <>
    {withSameAdvice(findings).map(({ weight, texts, advice }) => (
      <li key={texts[0]} class={weight === 'note' ? 'note' : ''}>
        <b>
          {weight !== 'note' && '! '}
          {texts.join(' ')}
        </b>{' '}
        {advice}
      </li>
    ))}
  </>
);

interface VerdictProps {
  readonly seen: LiveView;
  /** True if `seen` is too old to stand for the present. */
  readonly isStale: boolean;
}

/** The health summary at the top of the page: whether the cluster serves now and, if it has problems, what to do. */
export const Verdict = ({ seen, isStale }: VerdictProps) => {
  const { view, findings } = seen;
  const { isHealthy, headline } = healthOf(seen);
  if (isStale)
    return (
      <ul class="caption verdict">
        <li>
          <b>? No new status since {timeText(seen.now)}.</b> The last one showed{isHealthy ? ' no problem.' : `: ${headline}`}
        </li>
        <FindingItems findings={findings} />
      </ul>
    );
  if (!isHealthy)
    return (
      <ul class="caption verdict wrong">
        <li class="headline">{headline}</li>
        <FindingItems findings={findings} />
      </ul>
    );
  return (
    <ul class="caption verdict">
      <li>
        <b>{headline}</b> {leadersText(view.groups)}
        {view.nodes.length === 1 ? 'It has one node.' : `All ${countText(view.nodes.length)} nodes can reach each other.`}
      </li>
      <FindingItems findings={findings} />
    </ul>
  );
};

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

/** Marks the diagram and the figures as an earlier state, and lists the problems of that time. */
export const PastNotice = ({ seen, now, leave }: PastProps) => (
  <ul class="caption verdict past-notice">
    <li>
      <b>
        {seen === undefined
          ? 'Past view: the page received no data at that time, so it is unknown whether the cluster served reads and writes.'
          : `Past view: the diagram and the key figures show the state around ${timeText(seen.now)}, about ${spanText(now - seen.now)} before the newest status.`}
      </b>{' '}
      <button type="button" onClick={leave}>
        back to the present
      </button>{' '}
      {seen && (seen.findings.length === 0 ? 'There were no findings then.' : 'The findings then were:')}
    </li>
    {seen?.findings.map(({ text }) => (
      <li key={text} class="note">
        {text}
      </li>
    ))}
  </ul>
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
      .map(({ node: other, at, time }) => (
        <li key={other}>
          <a href={pageUrlAt(at)}>Node {other}</a> was responding as of {timeText(time)}.
        </li>
      ))}
  </ul>
);
