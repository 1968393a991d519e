import { useState } from 'preact/hooks';
import type { Contender } from './contenders.js';
import type { Finding, OutageResult } from './measure.js';
import { programFor } from './program.js';
import { ranked } from './result.js';
import { nodesOf, type Situation } from './situation.js';

interface Props {
  readonly situation: Situation;
  readonly contenders: readonly Contender[];
  readonly findings: readonly Finding[];
}

const ms = (time: number): string => (time < 10 ? time.toFixed(1) : time.toFixed(0));

/** Describes how the other regions fared when one was lost. */
const describeOutage = ({ longest }: OutageResult, { places }: Situation): string => {
  const others = places.map(({ name }, i) => ({ name, ms: longest[i] })).filter((each) => each.ms !== undefined);
  const writers = others.filter((each) => each.ms !== Number.POSITIVE_INFINITY);
  if (writers.length === 0) return 'unavailable';
  if (writers.length < others.length) return `only ${writers.map(({ name }) => name).join(', ')}`;
  return ms(Math.max(...writers.map((each) => each.ms as number)));
};

/** The results so far, and the program for the protocol that the user selects. */
export const Results = ({ situation, contenders, findings }: Props) => {
  const { places } = situation;
  const [chosen, choose] = useState<number>();
  const served = ranked(findings, situation);
  const losses = findings.filter((finding) => 'lost' in finding);
  const [quickest] = served;
  const taken = contenders[chosen ?? quickest?.contender ?? 0];
  if (quickest === undefined || taken === undefined) return null;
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
            <th>messages</th>
            <th>disk writes</th>
          </tr>
        </thead>
        <tbody>
          {served.map(({ contender, took, cost }) => (
            <tr key={contender} class={contender === quickest.contender ? 'best' : ''}>
              <th>{contenders[contender]?.title}</th>
              {places.map(({ name }, i) => (
                <td key={i} data-of={name}>
                  {took[i] === undefined ? '–' : ms(took[i].median)} {took[i] !== undefined && <small>{ms(took[i].p99)}</small>}
                </td>
              ))}
              <td data-of="messages">{cost.frames.toFixed(0)}</td>
              <td data-of="disk writes">{cost.syncs.toFixed(0)}</td>
            </tr>
          ))}
        </tbody>
      </table>
      {losses.length > 0 && (
        <>
          <h2>If a region fails</h2>
          <p>The longest write latency in the remaining regions, in ms. All of them can still write, unless noted otherwise.</p>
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
              {served.map(({ contender }) => (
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
        <select
          aria-label="protocol of the program"
          value={contenders.indexOf(taken)}
          onChange={({ currentTarget }) => choose(Number(currentTarget.value))}
        >
          {contenders.map(({ title }, i) => (
            <option key={title} value={i}>
              {title}
            </option>
          ))}
        </select>
      </p>
      <pre>{programFor(taken.choice, nodesOf(situation))}</pre>
    </>
  );
};
