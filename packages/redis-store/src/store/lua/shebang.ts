import { Failure } from '../reply.js';

const FLAGS = /^(no-writes|allow-oom|allow-stale|no-cluster|allow-cross-slot-keys)$/;

/** Validates the optional shebang line of a script, `#!lua flags=…`. Returns an error if it is invalid. */
export const validateShebang = (source: string): Failure | undefined => {
  if (!source.startsWith('#!')) return undefined;
  if (!source.includes('\n')) return new Failure('ERR Invalid script shebang');
  const [engine, ...options] = source.slice(0, source.indexOf('\n')).trim().split(/\s+/);
  if (engine !== '#!lua') return new Failure(`ERR Unexpected engine in script shebang: ${engine}`);
  for (const option of options) {
    if (!option.startsWith('flags=')) return new Failure(`ERR Unknown lua shebang option: ${option}`);
    const unknown = option
      .slice('flags='.length)
      .split(',')
      .find((flag) => !FLAGS.test(flag));
    if (unknown !== undefined) return new Failure(`ERR Unexpected flag in script shebang: ${unknown}`);
  }
  return undefined;
};
