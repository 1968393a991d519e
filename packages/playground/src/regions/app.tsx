import { useMemo } from 'preact/hooks';
import { useAddress } from '../page/use-address.js';
import { Bars } from './bars.js';
import { contendersIn, isNear } from './contenders.js';
import { linkTo, situationIn } from './link.js';
import { PRESETS, SOURCE, SOURCE_OF_ZONES } from './places.js';
import { ranked, resultOf } from './result.js';
import { Results } from './results.js';
import { isWritten } from './situation.js';
import { SituationForm } from './situation-form.js';
import { useComparison } from './use-comparison.js';

/** The page that compares the write latency of all protocols across the user's regions. */
export const Regions = () => {
  const [address, go] = useAddress();
  const linked = useMemo(() => situationIn(address), [address]);
  const situation = linked ?? PRESETS[0][1];
  const { findings, runs, problem, again, stop } = useComparison(situation);
  const contenders = useMemo(() => contendersIn(situation), [situation]);
  const all = contenders.length * (1 + situation.places.length);
  const result = resultOf(findings, contenders, situation);
  return (
    <>
      <header>
        <h1>
          <a href="index.html">Synod playground</a>: which protocol for my regions?
        </h1>
      </header>
      {linked === undefined && address !== '' && (
        <p class="problem" role="alert">
          The link holds no places that can be compared. Here is an example.
        </p>
      )}
      <main>
        <section class="result" aria-label="result">
          <p class="caption" role="status">
            {isWritten(situation) ? (result ?? 'The nodes write with each protocol …') : 'Nobody writes: enter how often.'}
          </p>
          <Bars situation={situation} contenders={contenders} served={ranked(findings, situation)} />
          <p class="run">
            <button type="button" disabled={!isWritten(situation)} onClick={runs ? stop : again}>
              {runs ? 'stop' : 'compare again'}
            </button>
            <progress max={all} value={findings.length} aria-label="histories" /> {`${findings.length} of ${all} histories`}
          </p>
        </section>
        <section aria-label="your places">
          <p>
            Say where your nodes are, and who writes there. Your browser runs the same writes with each protocol: with the real nodes, in
            virtual time. The address of this page holds what you enter.
          </p>
          <SituationForm situation={situation} change={(next) => go(linkTo(next))} />
        </section>
      </main>
      {problem !== undefined && (
        <p class="problem" role="alert">
          {problem}
        </p>
      )}
      <Results key={linkTo(situation)} situation={situation} contenders={contenders} findings={findings} />
      <h2>What this is</h2>
      <p>
        The times between cloud regions are round numbers, after the{' '}
        <a href={SOURCE}>medians that Azure measured between its regions in June 2026</a>; those between zones of a region are after{' '}
        <a href={SOURCE_OF_ZONES}>measurements between zones of AWS</a>. Each message takes up to a tenth longer, and a disk 1 ms for a
        write. Messages and disk writes are those of all places together, for one write from a place that does not lead.{' '}
        {isNear(situation)
          ? 'Speculative Paxos runs over a broker that brings all writes to all places in one order. '
          : 'Speculative Paxos is not among them: it needs a broker that brings the writes to all places in one order, and so places that are near each other. '}
        Protocols differ in more than time: <code>docs/choose-a-protocol.md</code> says in what.
      </p>
    </>
  );
};
