import type { Codec, SynodOptions, SynodSettings } from '@synod/core';
import { SettingsCheck } from '@synod/core/consensus';
import { SYNOD_DURATION_OPTIONS, synodOptions } from '@synod/core/internal';

/**
 * How to recover from a collision, in which acceptors have voted for different values and none can be chosen any more. With `coordinated`,
 * the coordinator proposes one of the values. With `uncoordinated`, each acceptor first picks a value and votes again, up to the given
 * number of times. That saves a message delay if all pick the same value, and always costs more messages. (Lamport, Fast Paxos §3.2)
 */
export type Recovery = 'coordinated' | { readonly uncoordinated: number };

/** The numeric options of `fastSynod`. Times are in ms. */
export interface FastSynodOptions extends SynodOptions {
  /** Number of attempts at uncoordinated recovery, or 0 if recovery is coordinated. */
  readonly uncoordinated: number;
}

/**
 * The settings of `fastSynod`. Omitted ones have the Synod protocol's defaults. All nodes must have the same `recovery`, and compatible
 * codecs.
 */
export type FastSynodSettings<Value = unknown> = Omit<SynodSettings<Value>, 'learning' | 'codec'> & {
  readonly recovery?: Recovery;
  /** Encodes and decodes values. Default: MessagePack. */
  readonly codec?: Codec<Value>;
};

/** Max attempts at uncoordinated recovery. More would not help: acceptors that have picked differently this often will keep doing so. */
const MAX_ATTEMPTS = 16;

export const check = new SettingsCheck('fastSynod', SYNOD_DURATION_OPTIONS, ['recovery', 'codec']);

/** Validates the settings and applies the defaults. Throws `ConfigurationError` (`BAD_OPTION`), naming the invalid option. */
export const withDefaults = (settings: FastSynodSettings<never>): FastSynodOptions => ({
  ...synodOptions(settings, check),
  uncoordinated: attempts(settings.recovery),
});

const attempts = (given: unknown = 'coordinated'): number => {
  if (given === 'coordinated') return 0;
  const uncoordinated: unknown = (given as { readonly uncoordinated?: unknown } | null)?.uncoordinated;
  if (typeof uncoordinated === 'number' && Number.isInteger(uncoordinated) && uncoordinated >= 1 && uncoordinated <= MAX_ATTEMPTS)
    return uncoordinated;
  return check.refuse(
    `recovery is ${JSON.stringify(given)}; it must be 'coordinated', or { uncoordinated: ... } with a whole number of attempts from 1 to ${MAX_ATTEMPTS}`,
  );
};
