import type { AcceptedDifference } from './differences.js';

/** The first eight digits of the last release's commit. */
export const PREVIOUS_RELEASE = '935859d5';

/** The results of that release that have been corrected since. */
export const ACCEPTED: readonly AcceptedDifference[] = [
  {
    file: 'test/released/programs/actor-errors.mjs',
    name: 'Retry-After header',
    now: "[ { 'Retry-After': '30' } ]",
    reason: 'The filter for credentials also removed this data of the application, which 0.7 delivered.',
  },
  {
    file: 'test/released/programs/actor-errors.mjs',
    name: 'response body',
    now: "[ { message: [ 'name is required' ] } ]",
    reason: 'The filter for credentials also removed this data of the application, which 0.7 delivered.',
  },
  {
    file: 'test/released/programs/actor-errors.mjs',
    name: 'CSV columns',
    now: "[ { line: 1, headers: [ 'sku', 'price' ] } ]",
    reason: 'The filter for credentials also removed this data of the application, which 0.7 delivered.',
  },
  {
    file: 'test/released/programs/actor-messages.mjs',
    name: 'callback of an own synchronous method',
    now: "[ 10, 20, 30, 'invoice' ]",
    reason: 'The callback overtook the messages of its own turn, unlike in 0.7 and between two actors.',
  },
  {
    file: 'test/released/programs/actor-messages.mjs',
    name: 'callback of an own async method',
    now: "[ 10, 20, 30, 'invoice' ]",
    reason: 'The callback overtook the messages of its own turn, unlike in 0.7 and between two actors.',
  },
  {
    file: 'test/released/programs/actor-nodes.mjs',
    name: 'ctx.now advances between async turns',
    now: 'true',
    reason: 'ctx.now is the time at which the turn started, but it stood still for many turns.',
  },
  {
    file: 'test/released/programs/actor-state.mjs',
    name: 'assignment of the default',
    now: "'free'",
    reason: 'An acknowledged sign-up stored nothing.',
  },
  {
    file: 'test/released/programs/actor-tasks.mjs',
    name: 'task that fills a buffer',
    now: "[ 'done', 200 ]",
    reason: 'A buffer that was full for a moment ended the task permanently.',
  },
  {
    file: 'test/released/programs/sqlite.mjs',
    name: 'sqliteDatabase as a callback of map',
    now: '[ { n: 7 } ]',
    reason: 'The index and the array that map passes were refused as parts, which broke programs of 0.7.',
  },
  {
    file: 'test/released/programs/transports.mjs',
    name: 'ZeroMQ client with host-and-port',
    now: '1000005',
    reason: 'The manual lets every endpoint omit tcp://, but join refused such an address.',
  },
  {
    file: 'test/core/node/group-clients.test.ts',
    name: 'two groups on one node > are independent if peers lack one of them: it is unavailable, and the peers report its frames',
    now: /^expected \[.*\] to deeply equal \[/,
    reason: 'The test expects the exact text of a warning, which did not name maxFrameBytes as a possible cause.',
  },
  {
    file: 'test/durable-actors/inspection/load-monitor.test.ts',
    name: 'a message that waits for room is counted apart from failing ones',
    now: /to match object \{ waitingForRoom: 1/,
    reason: 'The test expects store version 3, whose order of callbacks version 4 corrects.',
  },
];
