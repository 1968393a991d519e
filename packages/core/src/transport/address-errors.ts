import { SynodError } from '../errors.js';

/** Max number of characters of an invalid address to quote in an error. */
const MAX_QUOTED_CHARACTERS = 200;

/** For transports: creates the error that `reach` and `identify` throw for an invalid address. `expected` describes a valid one. */
export const badAddress = (found: unknown, expected: string): SynodError => {
  const shown = String(JSON.stringify(found));
  return new SynodError(
    'BAD_ADDRESS',
    `${shown.length > MAX_QUOTED_CHARACTERS ? `${shown.slice(0, MAX_QUOTED_CHARACTERS)}…` : shown} is not a node address; expected ${expected}`,
  );
};

/** For transports: creates the error that `identify` fails with when no node responds. `why` gives the diagnosis and what to check. */
export const noResponseError = (at: string, why: string): SynodError =>
  new SynodError('NOBODY_ANSWERS', `cannot identify the node at ${at}: ${why}`);

/** For transports: creates the error that `start` fails with if a node of the same name is already running. */
export const alreadyRunningError = (node: string, at: string): SynodError =>
  new SynodError(
    'DUPLICATE_NODE',
    `node ${node} is already running at ${at}, so this duplicate is refused. Either its machine or its disk was copied, or its volume is attached twice. Two nodes with the same name could break each other's promises. To add a node, start it with its own name and an empty directory; to move this one, stop the other first`,
  );
