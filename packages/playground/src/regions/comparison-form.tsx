import { KNOWN_REGIONS, PRESETS, roundTripsTo } from './cloud-regions.js';
import { LIMITS, MAX_REGIONS, MIN_REGIONS, type Region, type Situation } from './comparison-input.js';

interface Props {
  readonly situation: Situation;
  readonly change: (situation: Situation) => void;
}

/** The props of a number field, which accepts values from 0 to `most`. */
interface Range {
  readonly label: string;
  readonly value: number;
  readonly most: number;
  readonly set: (value: number) => void;
}

const NumberField = ({ label, value, most, set }: Range) => (
  <input
    type="number"
    step="any"
    aria-label={label}
    min={0}
    max={most}
    value={value}
    onChange={({ currentTarget }) => set(Math.min(most, Math.max(0, Number(currentTarget.value) || 0)))}
  />
);

const ANOTHER = 'another region';

const without = <T,>(list: readonly T[], index: number): readonly T[] => list.filter((_, i) => i !== index);

/** The form for the regions, their round-trip times and their write load. */
export const SituationForm = ({ situation, change }: Props) => {
  const { places, roundTrips, shared } = situation;
  const names = places.map(({ name }) => name);
  const edit = (index: number, changes: Partial<Region>): void =>
    change({ ...situation, places: places.map((region, i) => (i === index ? { ...region, ...changes } : region)) });
  const add = (name: string): void =>
    change({
      ...situation,
      places: [...places, { name, writes: places[0]?.writes ?? 1 }],
      roundTrips: [...roundTrips, roundTripsTo(name, names)],
    });
  const remove = (index: number): void =>
    change({
      ...situation,
      places: without(places, index),
      roundTrips: without(roundTrips, index).map((row, i) => (i < index ? row : without(row, index))),
    });
  const setRoundTrip = (one: number, other: number, ms: number): void =>
    change({ ...situation, roundTrips: roundTrips.map((row, i) => (i === one ? row.map((oldMs, j) => (j === other ? ms : oldMs)) : row)) });
  return (
    <form class="situation" onSubmit={(event) => event.preventDefault()}>
      <p class="choices">
        <label>
          example{' '}
          <select
            value=""
            onChange={({ currentTarget }) => {
              const preset = PRESETS[Number(currentTarget.value)];
              if (preset !== undefined) change(preset[1]);
            }}
          >
            <option value="">choose one, or enter your own</option>
            {PRESETS.map(([title], i) => (
              <option key={title} value={i}>
                {title}
              </option>
            ))}
          </select>
        </label>
        {places.length < MAX_REGIONS && (
          <select aria-label="add a region" value="" onChange={({ currentTarget }) => add(currentTarget.value)}>
            <option value="">add a region…</option>
            {[...KNOWN_REGIONS.filter((name) => !names.includes(name)), ANOTHER].map((name) => (
              <option key={name}>{name}</option>
            ))}
          </select>
        )}
      </p>
      <p>Regions and their writes per second:</p>
      <ul class="places">
        {places.map(({ name, writes }, i) => (
          <li key={i}>
            <input
              aria-label={`name of region ${i + 1}`}
              value={name}
              maxLength={30}
              onChange={({ currentTarget }) => edit(i, { name: currentTarget.value })}
            />
            <NumberField
              label={`writes per second in ${name}`}
              value={writes}
              most={LIMITS.writes}
              set={(value) => edit(i, { writes: value })}
            />
            {places.length > MIN_REGIONS && (
              <button type="button" aria-label={`remove ${name}`} onClick={() => remove(i)}>
                ✕
              </button>
            )}
          </li>
        ))}
      </ul>
      <details>
        <summary>
          round-trip times: {[...new Set([Math.min(...roundTrips.flat()), Math.max(...roundTrips.flat())])].join(' to ')} ms
        </summary>
        <ul class="ways">
          {roundTrips.flatMap((row, one) =>
            row.map((ms, other) => (
              <li key={`${one} ${other}`}>
                {names[other]} – {names[one]}{' '}
                <NumberField
                  label={`round-trip time between ${names[other]} and ${names[one]} in ms`}
                  value={ms}
                  most={LIMITS.ms}
                  set={(value) => setRoundTrip(one, other, value)}
                />{' '}
                ms
              </li>
            )),
          )}
        </ul>
      </details>
      <p>
        <NumberField
          label="percentage of writes to the shared key"
          value={shared}
          most={LIMITS.shared}
          set={(value) => change({ ...situation, shared: value })}
        />{' '}
        % of writes go to one key that all regions share
      </p>
    </form>
  );
};
