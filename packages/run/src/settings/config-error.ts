import { oneLine } from '@synod/core/internal/text';

/** An invalid deployment configuration. Each problem is one line that names the key, the value found and the allowed values. */
export class ConfigError extends Error {
  constructor(...problems: readonly string[]) {
    super(problems.map(oneLine).join('\n'));
  }
}
