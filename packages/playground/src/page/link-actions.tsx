import type { UntimedAct } from '../history/scenario.js';
import { type LinkState, linkKey } from './link-state.js';

interface Props {
  readonly ends: readonly [one: string, other: string];
  /** The faulty link directions, keyed by `linkKey`. */
  readonly links: ReadonlyMap<string, LinkState>;
  readonly act: (...acts: readonly UntimedAct[]) => void;
}

type Direction = readonly [from: string, to: string];

/** Extra latency in ms of a slow link: several times the normal latency. */
const EXTRA_LATENCY_MS = 100;
/** Messages lost per 1000 on a lossy link. */
const LOSS_PER_MILLE = 500;

const FAULTS: readonly {
  readonly name: string;
  readonly isOn: (state: LinkState) => boolean;
  readonly turn: (direction: Direction, on: boolean) => UntimedAct;
}[] = [
  { name: 'cut', isOn: ({ isCut }) => isCut, turn: ([from, to], on) => ({ do: on ? 'cut' : 'mend', from, to }) },
  { name: 'slow', isOn: ({ slower }) => slower > 0, turn: ([from, to], on) => ({ do: 'slow', from, to, ms: on ? EXTRA_LATENCY_MS : 0 }) },
  {
    name: '50% loss',
    isOn: ({ losses }) => losses > 0,
    turn: ([from, to], on) => ({ do: 'lose', from, to, perMille: on ? LOSS_PER_MILLE : 0 }),
  },
];

/** The fault controls for the selected link, for both directions or one. */
export const LinkActions = ({ ends: [one, other], links, act }: Props) => {
  const rows: readonly { readonly name: string; readonly ways: readonly Direction[] }[] = [
    {
      name: 'both directions',
      ways: [
        [one, other],
        [other, one],
      ],
    },
    { name: `${one} → ${other}`, ways: [[one, other]] },
    { name: `${other} → ${one}`, ways: [[other, one]] },
  ];
  return (
    <section class="actions" aria-label={`link between ${one} and ${other}`}>
      {rows.map(({ name, ways }) => (
        <fieldset key={name}>
          <legend>{name}</legend>
          {FAULTS.map(({ name: fault, isOn, turn }) => {
            const isActive = ([from, to]: Direction): boolean => {
              const state = links.get(linkKey(from, to));
              return state !== undefined && isOn(state);
            };
            return (
              <label key={fault}>
                <input
                  type="checkbox"
                  checked={ways.every(isActive)}
                  onChange={({ currentTarget: { checked } }) =>
                    act(...ways.filter((each) => isActive(each) !== checked).map((each) => turn(each, checked)))
                  }
                />{' '}
                {fault}
              </label>
            );
          })}
        </fieldset>
      ))}
    </section>
  );
};
