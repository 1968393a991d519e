import type { Container } from 'inversify';
import { SettingsCheck } from '../consensus/settings-check.js';
import { ConfigurationError } from '../errors.js';
import { processEnvironment } from '../node-process.js';
import { ENVIRONMENT } from '../transport/environment-token.js';
import { type NodeTimeouts, withTimeouts } from '../wiring/node-timeouts.js';

const PATHS = ['heartbeat', 'election.min', 'election.max', 'retry'];
/** Gives `SettingsCheck` the names and types of the timeouts. */
const SHAPE = { heartbeat: 1, election: { min: 1, max: 1 }, retry: 1 };

const parseVariable = (text: string): NodeTimeouts => {
  const election: Record<string, number> = {};
  const others: Record<string, number> = {};
  for (const item of text.split(',')) {
    const [, path = '', ms] = /^\s*([\w.]+)\s*=\s*(\d{1,9}(?:\.\d+)?)\s*$/.exec(item) ?? [];
    if (!PATHS.includes(path) || Number(ms) === 0)
      throw new ConfigurationError(
        'BAD_OPTION',
        `SYNOD_TIMEOUTS: found ${JSON.stringify(item.trim())}; expected any of ${PATHS.join(', ')} with a time in ms above 0, such as SYNOD_TIMEOUTS=election.min=1000,retry=600`,
      );
    const [name = '', bound] = path.split('.');
    if (bound === undefined) others[name] = Number(ms);
    else election[bound] = Number(ms);
  }
  return Object.keys(election).length === 0 ? others : { ...others, election };
};

/** Returns the node's timeouts: those of `SYNOD_TIMEOUTS`, and then those of its option. Throws `ConfigurationError` (`BAD_OPTION`). */
export const nodeTimeoutsOf = (container: Container, option: NodeTimeouts | undefined): NodeTimeouts | undefined => {
  if (option !== undefined) new SettingsCheck('timeouts', PATHS).withDefaults(option, SHAPE);
  const text = (container.get(ENVIRONMENT, { optional: true }) ?? processEnvironment()).SYNOD_TIMEOUTS?.trim();
  return text ? withTimeouts(parseVariable(text), option) : option;
};
