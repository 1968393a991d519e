import { useState } from 'preact/hooks';
import { nodesOf, type Situation } from './comparison-input.js';
import { programFor } from './example-program.js';
import type { Finding, OutageResult } from './measure.js';
import type { Contender } from './protocol-configurations.js';
import { ranked } from './result-summary.js';

interface Props {
  readonly situation: Situation;
  readonly contenders: readonly Contender[];
  readonly findings: readonly Finding[];
}

const ms = (time: number): string => (time < 10 ? time.toFixed(1) : time.toFixed(0));

/**
 * Summarizes the surviving regions' writes during one region's outage: the longest latency, the regions that could still write, or
 * "unavailable".
 */
const describeOutage = ({ longest }: OutageResult, { places }: Situation): string => {
  const others = places.map(({ name }, i) => ({ name, ms: longest[i] })).filter((each) => each.ms !== undefined);
  const writers = others.filter((each) => each.ms !== Number.POSITIVE_INFINITY);
  if (writers.length === 0) return 'unavailable';
  if (writers.length < others.length) return `only ${writers.map(({ name }) => name).join(', ')}`;
  return ms(Math.max(...writers.map((each) => each.ms as number)));
};

/** Shows the protocol comparison's results as they arrive, and an example program for the protocol that the user selects. */
export const Results = ({ situation, contenders, findings }: Props) => {
  const { places } = situation;
  const [chosen, choose] = useState<string>();
  const results = ranked(findings, situation);
  const losses = findings.filter((finding) => 'lost' in finding);
  const [fastest] = results;
  const selected = contenders.find(({ title }) => title === chosen) ?? contenders[fastest?.contender ?? 0];
  if (fastest === undefined || selected === undefined) return null;
  return (
    <>
      <h2>Write latency by region</h2>
      <p>Median latency in ms, with the 99th percentile in small type.</p>
      <table>
        <thead>
          <tr>
            <th>protocol</th>
            {places.map(({ name }, i) => (
              <th key={i}>{name}</th>
            ))}
            <th>network frames</th>
            <th>disk syncs</th>
          </tr>
        </thead>
        <tbody>
          {results.map(({ contender, took, cost }) => (
            <tr key={contender} class={contender === fastest.contender ? 'best' : ''}>
              <th>{contenders[contender]?.title}</th>
              {places.map(({ name }, i) => (
                <td key={i} data-of={name}>
                  {took[i] === undefined ? '–' : ms(took[i].median)} {took[i] !== undefined && <small>{ms(took[i].p99)}</small>}
                </td>
              ))}
              <td data-of="network frames">{cost.frames.toFixed(0)}</td>
              <td data-of="disk syncs">{cost.syncs.toFixed(0)}</td>
            </tr>
          ))}
        </tbody>
      </table>
      {losses.length > 0 && (
        <>
          <h2>If a region fails</h2>
          <p>
            The longest latency of test writes from the remaining regions, whatever their rates, in ms. All of them can still write, unless
            noted otherwise.
          </p>
          <table>
            <thead>
              <tr>
                <th>failed region</th>
                {places.map(({ name }, i) => (
                  <th key={i}>{name}</th>
                ))}
              </tr>
            </thead>
            <tbody>
              {results.map(({ contender }) => (
                <tr key={contender}>
                  <th>{contenders[contender]?.title}</th>
                  {places.map(({ name }, i) => {
                    const loss = losses.find((each) => each.contender === contender && each.lost === i);
                    return (
                      <td key={i} data-of={`without ${name}`}>
                        {loss === undefined ? '…' : describeOutage(loss, situation)}
                      </td>
                    );
                  })}
                </tr>
              ))}
            </tbody>
          </table>
        </>
      )}
      <h2>Example program</h2>
      <p>
        <select aria-label="protocol of the program" value={selected.title} onChange={({ currentTarget }) => choose(currentTarget.value)}>
          {contenders.map(({ title }) => (
            <option key={title} value={title}>
              {title}
            </option>
          ))}
        </select>
      </p>
      <pre>{programFor(selected.choice, nodesOf(situation))}</pre>
    </>
  );
};
