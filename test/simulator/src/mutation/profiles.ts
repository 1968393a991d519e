/** The load and the faults of a random history. */
export interface Profile {
  readonly durationMs: number;
  readonly clients: number;
  /** A client waits up to this long between two operations. */
  readonly maxThinkMs: number;
  /** The names of the faults that may occur. Default: all. */
  readonly faults?: readonly string[];
  /** The longest time between the starts of two faults. */
  readonly maxGapMs: number;
  /** The longest time for which a fault is active. */
  readonly maxFaultMs: number;
}

const LIGHT = { durationMs: 6000, clients: 3, maxThinkMs: 250, maxGapMs: 400, maxFaultMs: 900 };
const MEDIUM = { ...LIGHT, durationMs: 4000, clients: 4, maxThinkMs: 80 };
const HEAVY = { ...LIGHT, durationMs: 2000, clients: 6, maxThinkMs: 30, maxGapMs: 250, maxFaultMs: 500 };
const STARTUP = { durationMs: 900, clients: 4, maxThinkMs: 100, maxGapMs: 60, maxFaultMs: 250 };

const CRASHES = ['crash', 'interruption', 'blackout'];
const CUTS = ['partition', 'one-way cut', 'flapping link'];
const DELAYS = ['delay burst', 'reordering burst', 'duplication burst', 'loss burst', 'old replay'];

/**
 * Swarm testing (Groce et al., 2012): each profile has many faults of a few kinds. Most profiles also have little load, which is what makes
 * a history expensive. Changing a profile invalidates the records that name it.
 */
export const PROFILES = {
  elections: { ...LIGHT, faults: [...CUTS, 'pause', 'delay burst', 'old replay', 'clock drift'] },
  restarts: { ...LIGHT, maxFaultMs: 400, faults: [...CRASHES, 'slow disk', 'one-way cut', 'old replay'] },
  'busy-restarts': { ...MEDIUM, maxFaultMs: 400, faults: [...CRASHES, 'slow disk', 'partition'] },
  'busy-network': { ...MEDIUM, faults: [...CUTS, ...DELAYS, 'pause'] },
  corruption: { ...MEDIUM, maxFaultMs: 300, faults: ['bit rot', 'lost write', 'misdirected write', 'failed sync', 'blackout'] },
  'lost-disks': { ...LIGHT, faults: ['wiped disk', 'old copy', 'crash', 'one-way cut', 'pause'] },
  clients: { ...MEDIUM, faults: ['short deadline', 'client restart', 'old replay', 'delay burst', 'duplication burst', 'partition'] },
  contention: { ...HEAVY, faults: [...CUTS, ...DELAYS, 'crash'] },
  startup: { ...STARTUP, faults: [...CRASHES, ...CUTS, ...DELAYS, 'slow disk'] },
  'startup-network': { ...STARTUP, faults: [...CUTS, ...DELAYS] },
  decree: { ...STARTUP, durationMs: 1800, clients: 6, maxGapMs: 150, maxFaultMs: 600, faults: [...DELAYS, 'one-way cut', 'flapping link'] },
  'slow-disks': { ...MEDIUM, durationMs: 3000, maxThinkMs: 30, maxGapMs: 250, faults: ['slow disk', 'crash', 'interruption'] },
  'power-cuts': { ...MEDIUM, clients: 6, maxThinkMs: 40, maxFaultMs: 150, faults: ['slow disk', 'blackout', 'interruption'] },
  'bit-rot': { ...MEDIUM, maxGapMs: 200, maxFaultMs: 150, faults: ['bit rot'] },
  snapshots: {
    ...MEDIUM,
    maxThinkMs: 40,
    maxGapMs: 300,
    maxFaultMs: 1200,
    faults: ['partition', 'duplication burst', 'delay burst', 'crash'],
  },
  overload: { ...HEAVY, durationMs: 1500, faults: ['retry storm', 'slow disk', ...DELAYS] },
  outages: { ...HEAVY, durationMs: 3000, maxGapMs: 700, maxFaultMs: 4000, faults: ['crash'] },
  'long-cuts': { ...MEDIUM, maxGapMs: 900, maxFaultMs: 3000, faults: ['partition', 'one-way cut', 'pause', 'delay burst'] },
  drift: { ...LIGHT, faults: ['clock drift', 'partition', 'crash'] },
  idle: { ...LIGHT, durationMs: 10_000, maxGapMs: 1000, maxFaultMs: 2500, faults: ['lull', 'wiped disk'] },
  'all-faults': { ...LIGHT, durationMs: 10_000, maxGapMs: 800, maxFaultMs: 2000 },
} satisfies Record<string, Profile>;

/**
 * `standard` is the history that `npm run simulate` runs by default. It is the most general one, and the most expensive. `surge` has no
 * faults, and is for protocols with an `overload`, which `PROFILES` and walks ignore.
 */
export type ProfileName = keyof typeof PROFILES | 'standard' | 'surge';
