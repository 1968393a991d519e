import { countText, hasProblems } from '@synod/operator/internal/browser';
import { leadersText } from './leaders-text.js';
import type { LiveView } from './live-view-builder.js';
import { withSameAdvice } from './merge-findings.js';

/** The health summary at the top of the page: whether the cluster is healthy and, if not, what to do. */
export const Verdict = ({ seen: { view, findings } }: { readonly seen: LiveView }) => {
  if (hasProblems(findings))
    return (
      <ul class="caption verdict wrong">
        {withSameAdvice(findings).map(({ weight, texts, advice }) => (
          <li key={texts[0]} class={weight === 'note' ? 'note' : ''}>
            <b>
              {weight !== 'note' && '! '}
              {texts.join(' ')}
            </b>{' '}
            {advice}
          </li>
        ))}
      </ul>
    );
  return (
    <p class="caption verdict">
      <b>✓ The cluster is healthy.</b> {leadersText(view.groups)}
      {view.nodes.length === 1 ? 'It has one node.' : `All ${countText(view.nodes.length)} nodes can reach each other.`}
    </p>
  );
};

interface Lost {
  /** When the last status arrived, in ms since the epoch. */
  readonly since: number;
  /** The name of the node that was sending this page its live status feed until contact was lost. */
  readonly node: string;
  readonly why: string;
}

/** Replaces the health summary while the page receives no data, since the last known state may be stale. */
export const Unknown = ({ since, node, why }: Lost) => (
  <p class="caption verdict wrong">
    <b>✗ No data since {new Date(since).toLocaleTimeString()}.</b> The page cannot get data from node {node}: {why}. It will resume when any
    node responds. The last known state is shown below.
  </p>
);
