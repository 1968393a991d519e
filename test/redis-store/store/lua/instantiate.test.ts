import { expect, test } from 'vitest';
import { withRules } from '../../../../packages/redis-store/src/store/behaviour-version.js';
import { STORE_COMMANDS } from '../../../../packages/redis-store/src/store/commands.js';
import { Databases } from '../../../../packages/redis-store/src/store/databases.js';
import { FIFTH_EDITION } from '../../../../packages/redis-store/src/store/lua/environment-versions.js';
import { ScriptRunner } from '../../../../packages/redis-store/src/store/lua/script-runner.js';

// A script can store an address, and its steps decide whether it is refused. Both depend on the binary, so wasmoon-lua5.1 stays at 1.18.10.
test('the Lua binary gives a script the addresses and the steps that it had in 0.14', () => {
  const runner = new ScriptRunner(() => STORE_COMMANDS, { ...FIFTH_EDITION, isTranspiled: false });
  const run = (source: string): unknown[] => {
    const databases = new Databases();
    const reply = withRules(3, () => runner.run({ source, keys: [], args: [], readonly: false }, databases.at(0), databases));
    return [reply, databases.scriptSteps];
  };
  expect(run('local t = {} for i = 1, 100 do t[i] = tostring(i * 7 % 100) end table.sort(t) return table.concat(t):len()')).toEqual([
    190, 2185,
  ]);
  expect(run('return tostring({})')).toEqual(['table: 0x40ef90', 15]);
});
