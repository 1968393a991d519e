import { shown } from '../consensus/settings-check.js';
import { ConfigurationError } from '../errors.js';
import { refuseUnknownOptions } from '../text/typo-detector.js';
import { LatencyRun } from './latency-run.js';
import type { LatencyComparison, LatencyResult, RoundTrips } from './latency-types.js';

const OPTION_NAMES = [
  ...['cluster', 'roundTripMs', 'candidates', 'write', 'callers', 'durationMs', 'warmUpMs'],
  ...['seed', 'jitter', 'mbitPerSecond', 'storage', 'syncMs', 'broker'],
];

const refuse = (problem: string): never => {
  throw new ConfigurationError('BAD_OPTION', `compareLatency: ${problem}`);
};

const checkNumber = (name: string, value: unknown, min: 'from 0' | 'above 0'): void => {
  if (typeof value !== 'number' || !Number.isFinite(value) || value < 0 || (value === 0 && min === 'above 0'))
    refuse(`${name} is ${String(value)}. Pass a finite number ${min}`);
};

const roundTripOf = (given: RoundTrips, one: string, other: string): number => {
  const ms =
    typeof given === 'function' ? given(one, other) : typeof given === 'object' ? (given?.[one]?.[other] ?? given?.[other]?.[one]) : given;
  checkNumber(`roundTripMs between ${one} and ${other}`, ms, 'from 0');
  return ms as number;
};

const check = <Client>(options: LatencyComparison<Client, string>): void => {
  refuseUnknownOptions('compareLatency', options ?? {}, OPTION_NAMES);
  const { cluster, candidates, write, callers } = options ?? {};
  if (typeof cluster?.playing !== 'function') refuse("cluster is not a topology. Pass colocated(['a', 'b', 'c']) or topology({ … })");
  if (typeof write !== 'function') refuse('write is not a function. Pass one that makes a call, such as (client) => client.add(1)');
  const parts = Object.values(candidates ?? {});
  if (parts.length === 0 || parts.some((part) => typeof part?.load !== 'function'))
    refuse('candidates must have a value or a group under each name. Pass at least one, such as { classic: replicated({ … }) }');
  if (!Array.isArray(callers) || callers.length === 0) refuse("callers is empty. Pass at least one, such as [{ node: 'a', perSecond: 2 }]");
  for (const [i, caller] of callers.entries()) {
    if (typeof caller?.node !== 'string' || (caller.perSecond === undefined) === (caller.pauseMs === undefined))
      refuse(`callers[${i}] is incomplete. Give it a node, and either perSecond or pauseMs`);
    if (caller.perSecond === undefined) checkNumber(`callers[${i}].pauseMs`, caller.pauseMs, 'from 0');
    else checkNumber(`callers[${i}].perSecond`, caller.perSecond, 'above 0');
  }
  for (const name of ['warmUpMs', 'jitter', 'syncMs'] as const) checkNumber(name, options[name] ?? 0, 'from 0');
  for (const name of ['durationMs', 'mbitPerSecond'] as const) checkNumber(name, options[name] ?? 1, 'above 0');
  if (options.seed !== undefined && !(Number.isSafeInteger(options.seed) && options.seed >= 0))
    refuse(`seed is ${shown(options.seed)}. Pass a whole number from 0`);
  if (options.syncMs !== undefined && options.storage === undefined)
    refuse('syncMs has no effect without a storage. Add storage: ({ disk }) => logStorage({ disk })');
};

/**
 * Measures the latency of writes between regions, in virtual time. Each candidate runs on its own simulated cluster, under the same load.
 * Rejects with `ConfigurationError` (`BAD_OPTION`), or with the error of the first write that fails. (`docs/apps/choose-a-protocol.md`)
 */
export const compareLatency = async <Client, Name extends string>(
  options: LatencyComparison<Client, Name>,
): Promise<Record<Name, LatencyResult>> => {
  check(options);
  const results: [string, LatencyResult][] = [];
  for (const name of Object.keys(options.candidates) as Name[]) {
    const run = new LatencyRun(options, options.candidates[name], (one, other) => roundTripOf(options.roundTripMs, one, other));
    results.push([name, await run.measure()]);
  }
  return Object.fromEntries(results) as Record<Name, LatencyResult>;
};
