import { useMemo } from 'preact/hooks';
import { useAddress } from '../page/use-url-fragment.js';
import { PRESETS, SOURCE, SOURCE_OF_ZONES } from './cloud-regions.js';
import { SituationForm } from './comparison-form.js';
import { missingInputOf } from './comparison-input.js';
import { Bars } from './latency-chart.js';
import { contendersIn, isNear } from './protocol-configurations.js';
import { ranked, resultOf } from './result-summary.js';
import { Results } from './results.js';
import { linkTo, situationIn } from './url-fragment.js';
import { useComparison } from './use-comparison.js';

/** The page that compares the write latency of all protocols across the user's regions. */
export const Regions = () => {
  const [address, navigate] = useAddress();
  const linked = useMemo(() => situationIn(address), [address]);
  const situation = linked ?? PRESETS[0][1];
  const { findings, runs, isStopped, problem, again, stop } = useComparison(situation);
  const contenders = useMemo(() => contendersIn(situation), [situation]);
  const simulationCount = contenders.length * (1 + situation.places.length);
  const result = resultOf(findings, contenders, situation);
  const missing = missingInputOf(situation);
  return (
    <>
      <header>
        <h1>
          <a href="index.html">Synod playground</a>: compare protocols across regions
        </h1>
      </header>
      {linked === undefined && address !== '' && (
        <p class="problem" role="alert">
          This link does not contain a valid set of regions, so an example is shown instead.
        </p>
      )}
      <main>
        <section class="result" aria-label="result">
          <p class="caption" role="status">
            {missing ??
              result ??
              (isStopped ? 'The comparison stopped before all protocols were measured.' : 'Simulating writes with each protocol…')}
          </p>
          <Bars situation={situation} contenders={contenders} results={ranked(findings, situation)} />
          <p class="run">
            <button type="button" disabled={missing !== undefined} onClick={runs ? stop : again}>
              {runs ? 'stop' : 'compare again'}
            </button>
            <progress max={simulationCount} value={findings.length} aria-label="simulations" />{' '}
            {`${findings.length} of ${simulationCount} simulations`}
          </p>
        </section>
        <section aria-label="your regions">
          <p>
            Enter the regions of your nodes and their write rates. Your browser runs the same workload with each protocol, using real nodes
            in virtual time. Your input is saved in the URL.
          </p>
          <SituationForm situation={situation} change={(next) => navigate(linkTo(next))} />
        </section>
      </main>
      {problem !== undefined && (
        <p class="problem" role="alert">
          {problem}
        </p>
      )}
      <Results situation={situation} contenders={contenders} findings={findings} />
      <h2>Method</h2>
      <p>
        The preset round-trip times between cloud regions are rounded from the{' '}
        <a href={SOURCE}>medians that Azure measured between its regions in June 2026</a>. Times between zones of one region are based on{' '}
        <a href={SOURCE_OF_ZONES}>measurements of AWS availability zones</a>. Each message has up to 10% jitter, and a disk sync takes 1 ms.
        Network frames and disk syncs are totals across all regions, for one write from a region that is not the leader. Timeouts that are
        too short for the longest round trip are raised, as the example program shows.{' '}
        {isNear(situation)
          ? 'Speculative Paxos runs over a broker that delivers all writes to all regions in the same order. '
          : 'Speculative Paxos is omitted, because it needs a broker that delivers writes to all regions in the same order, which requires nearby regions. '}
        Latency is only one criterion. See <code>docs/apps/choose-a-protocol.md</code> for the others.
      </p>
    </>
  );
};
