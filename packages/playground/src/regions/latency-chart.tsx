import type { Situation } from './comparison-input.js';
import type { LatencyResult } from './measure.js';
import type { Contender } from './protocol-configurations.js';
import { averageOf, msText } from './result-summary.js';

interface Props {
  readonly situation: Situation;
  readonly contenders: readonly Contender[];
  /** The latency results, fastest first. */
  readonly results: readonly LatencyResult[];
}

/** A bar chart of each protocol's mean write latency, with the mean per region as text. */
export const Bars = ({ situation, contenders, results }: Props) => {
  const longest = Math.max(...results.map((each) => averageOf(each, situation)));
  return (
    <ol class="bars" aria-label="average write latency">
      {results.map((each, i) => {
        const average = averageOf(each, situation);
        const places = situation.places.flatMap(({ name }, at) => {
          const took = each.took[at];
          return took === undefined ? [] : `${name} ${msText(took.mean)}`;
        });
        return (
          <li key={each.contender} class={i === 0 ? 'best' : ''}>
            <span>{contenders[each.contender]?.title}</span> <b>{msText(average)}</b>
            <div style={{ width: `${(100 * average) / longest}%` }} />
            <small>{places.join(', ')}</small>
          </li>
        );
      })}
    </ol>
  );
};
