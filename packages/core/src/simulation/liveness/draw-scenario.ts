import { ConfigurationError } from '../../errors.js';
import type { SeededRandom } from '../seeded-random.js';
import { BACKGROUNDS, CONDITIONS } from './conditions.js';
import { EVENTS } from './events.js';
import type { BackgroundName, ConditionName, EventName, Liveness, LivenessScenario } from './liveness-types.js';

const OPTION_NAMES: readonly (keyof Liveness)[] = ['electionMs', 'leaseMs', 'leases', 'hosted', 'largeCommand', 'scenario'];
const MB = 1_000_000;
const LAGS = [
  { bytes: 0, mbitPerSecond: 1000 },
  { bytes: 1 * MB, mbitPerSecond: 5 },
  { bytes: 3 * MB, mbitPerSecond: 5 },
  { bytes: 3 * MB, mbitPerSecond: 20 },
  { bytes: 8 * MB, mbitPerSecond: 100 },
];
/** More than the transport queues for one peer. It is drawn rarely, because it takes seconds to simulate. */
const LARGE_LAG = { bytes: 80 * MB, mbitPerSecond: 1000 };

/** The faults that are most common in production are listed again, and so are drawn more often. */
const CONDITION_DRAWS = [...Object.keys(CONDITIONS), 'dead', 'dead', 'dead', 'chain', 'lagging candidate'] as ConditionName[];
const BACKGROUND_DRAWS = [...Object.keys(BACKGROUNDS), 'member resets', ...Array(6).fill('none')] as BackgroundName[];
const EVENT_DRAWS = [...Object.keys(EVENTS), 'crash leader'] as EventName[];

/** Draws the values of a scenario that the options do not fix. Throws `ConfigurationError` (`BAD_OPTION`). */
export const drawScenario = (random: SeededRandom, liveness: Liveness): LivenessScenario => {
  const drawn: LivenessScenario = {
    condition: random.pick(CONDITION_DRAWS),
    victim: random.chance(400) ? 'leader' : 'follower',
    hasSecondVictim: random.chance(400),
    conditionMs: random.pick([200, 350, 700, 1500, 3000]),
    background: random.pick(BACKGROUND_DRAWS),
    event: random.pick(EVENT_DRAWS),
    hasEarlierOutage: random.chance(150),
    reportsDisconnects: random.chance(300),
    roundTripMs: random.pick([1, 1, 5, 20, 60, 100, 150]),
    hasUnevenLinks: random.chance(250),
    syncMs: random.pick([1, 1, 1, 5, 20]),
    slowSyncMs: random.pick([100, 250, 600, 1000]),
    lossPerMille: random.pick([10, 20, 50]),
    lag: random.chance(40) ? LARGE_LAG : random.pick(LAGS),
    callsPerSecond: random.pick([0.5, 4, 4, 10, 10, 20]),
  };
  checkFields(liveness, OPTION_NAMES, '');
  checkFields(liveness.scenario ?? {}, Object.keys(drawn), 'scenario.');
  const given = Object.entries(liveness.scenario ?? {}).filter(([, value]) => value !== undefined);
  const scenario: LivenessScenario = { ...drawn, ...Object.fromEntries(given) };
  checkOptions(liveness, scenario);
  return scenario;
};

const checkFields = (given: object, allowed: readonly string[], prefix: string): void => {
  for (const name of Object.keys(given))
    if (!allowed.includes(name))
      throw new ConfigurationError('BAD_OPTION', `liveness: there is no field ${prefix}${name}. Use ${allowed.join(', ')}`);
};

const checkOptions = ({ electionMs = 1, leaseMs = 0, leases = [], largeCommand }: Liveness, scenario: LivenessScenario): void => {
  const reject = (name: string, value: unknown, remedy: string): never => {
    throw new ConfigurationError(
      'BAD_OPTION',
      `liveness: ${name} is ${typeof value === 'string' ? `"${value}"` : String(value)}. ${remedy}`,
    );
  };
  if (!Array.isArray(leases)) reject('leases', leases, 'Use an array');
  if (largeCommand !== undefined && typeof largeCommand !== 'function') reject('largeCommand', largeCommand, 'Use a function');
  const { condition, background, event, victim, conditionMs, roundTripMs, syncMs, slowSyncMs, lossPerMille, callsPerSecond, lag } =
    scenario;
  for (const [name, value, allowed] of [
    ['condition', condition, Object.keys(CONDITIONS)],
    ['background', background, Object.keys(BACKGROUNDS)],
    ['event', event, Object.keys(EVENTS)],
    ['victim', victim, ['leader', 'follower']],
  ] as [string, string, string[]][])
    if (!allowed.includes(value)) reject(name, value, `Use one of: ${allowed.join(', ')}`);
  const positive = { electionMs, conditionMs, roundTripMs, syncMs, slowSyncMs, callsPerSecond, 'lag.mbitPerSecond': lag?.mbitPerSecond };
  for (const [name, value] of Object.entries(positive))
    if (!Number.isFinite(value) || value <= 0) reject(name, value, 'Use a finite number above 0');
  for (const [name, value] of Object.entries({ leaseMs, lossPerMille, 'lag.bytes': lag?.bytes }))
    if (!Number.isFinite(value) || value < 0) reject(name, value, 'Use a finite number of 0 or more');
};
