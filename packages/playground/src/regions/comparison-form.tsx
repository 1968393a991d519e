import { useState } from 'preact/hooks';
import { ActionSelect } from './action-select.js';
import { CheckedField } from './checked-field.js';
import { KNOWN_REGIONS, PRESETS, roundTripsTo, withRegionRenamed } from './cloud-regions.js';
import {
  isSameName,
  LIMITS,
  MAX_REGIONS,
  MIN_REGIONS,
  nameProblemOf,
  placeholderNameOf,
  type Region,
  type Situation,
} from './comparison-input.js';

interface Props {
  readonly situation: Situation;
  readonly change: (situation: Situation) => void;
}

/** The props of a number field, which accepts values from 0 to `max`. */
interface Range {
  readonly label: string;
  readonly value: number | undefined;
  readonly max: number;
  readonly set: (value: number) => void;
}

const NumberField = ({ label, value, max, set }: Range) => (
  <CheckedField
    type="number"
    step="any"
    min={0}
    max={max}
    label={label}
    value={String(value ?? '')}
    check={(text) => (text !== '' && Number(text) >= 0 && Number(text) <= max ? undefined : `Enter a number from 0 to ${max}.`)}
    set={(text) => set(Number(text))}
  />
);

const without = <T,>(list: readonly T[], index: number): readonly T[] => list.filter((_, i) => i !== index);

export const SituationForm = ({ situation, change }: Props) => {
  const { places, roundTrips, shared } = situation;
  const [isOpen, setOpen] = useState(false);
  const names = places.map(({ name }) => name);
  const known = roundTrips.flat().filter((ms) => ms !== undefined);
  const isIncomplete = known.length < roundTrips.flat().length;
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
        <ActionSelect
          label="example"
          prompt="use an example…"
          action="use"
          options={PRESETS.map(([title]) => title)}
          choose={(chosen) => change(PRESETS.find(([title]) => title === chosen)?.[1] ?? situation)}
        />
        {places.length < MAX_REGIONS && (
          <ActionSelect
            label="add a region"
            prompt="add a region…"
            action="add"
            options={[...KNOWN_REGIONS.filter((known) => !names.some((name) => isSameName(name, known))), placeholderNameOf(places)]}
            choose={add}
          />
        )}
      </p>
      <p>Regions and their writes per second, up to {LIMITS.writes} each:</p>
      <ul class="places">
        {places.map(({ name, writes }, i) => (
          <li key={i}>
            <CheckedField
              label={`name of region ${i + 1}`}
              value={name}
              check={(text) => nameProblemOf(places, i, text)}
              set={(text) => change(withRegionRenamed(situation, i, text))}
            />
            <NumberField
              label={`writes per second in ${name}`}
              value={writes}
              max={LIMITS.writes}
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
      <details open={isOpen || isIncomplete} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
        <summary>
          round-trip times:{' '}
          {isIncomplete ? 'enter the missing ones' : `${[...new Set([Math.min(...known), Math.max(...known)])].join(' to ')} ms`}
        </summary>
        <ul class="ways">
          {roundTrips.flatMap((row, one) =>
            row.map((ms, other) => (
              <li key={`${one} ${other}`}>
                {names[other]} – {names[one]}{' '}
                <NumberField
                  label={`round-trip time between ${names[other]} and ${names[one]} in ms`}
                  value={ms}
                  max={LIMITS.ms}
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
          max={LIMITS.shared}
          set={(value) => change({ ...situation, shared: value })}
        />{' '}
        % of writes go to one key that all regions share
      </p>
    </form>
  );
};
