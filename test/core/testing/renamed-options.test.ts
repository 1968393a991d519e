import { simulate } from '@synod/core/simulation';
import { storageSuite, transportSuite } from '@synod/core/testing';
import { describe, expect, it, test } from 'vitest';

test.each([
  ['simulate', () => simulate({ seed: 1, plan: [], mostDrift: 0.01 } as never), 'maxDrift'],
  ['storageSuite', () => storageSuite({ describe, it }, { patience: 1 } as never), 'timeout'],
  ['transportSuite', () => transportSuite({ describe, it }, { patience: 1 } as never), 'timeout'],
])('%s refuses an option by its name in 0.13', (_, run, name) => {
  expect(run).toThrow(expect.objectContaining({ code: 'BAD_OPTION', message: expect.stringContaining(`Rename it to "${name}"`) }));
});
