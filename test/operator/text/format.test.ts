import { expect, test } from 'vitest';
import { withCommands } from '../../../packages/operator/src/text/format.js';

test('a text that offers a command and its API call offers the command once', () => {
  expect(withCommands(`admit it: "synod members replace c", or node.members.change({ replace: ['c'] }), see the manual`)).toBe(
    'admit it: "synod members replace c", see the manual',
  );
});
