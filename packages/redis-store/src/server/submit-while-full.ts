import { grows, hasWritingScript, markedAsMemoryFull, refusalOf } from '../store/memory/noeviction.js';
import type { Reply } from '../store/reply.js';
import type { Requests } from '../store/request-types.js';
import type { Backend } from './backend-interface.js';

/**
 * Submits the requests of a batch that Redis allows while memory is full, and answers the others with `OOM`. Like `submit`, it may return
 * replies for only the first requests. Under EPaxos, replicas cannot stop a script from growing, so scripts that may write are
 * refused too.
 */
export const submitWhileFull = async (
  { client, protocol }: Pick<Backend, 'client' | 'protocol'>,
  requests: Requests,
): Promise<readonly Reply[]> => {
  const isRefused = requests.map((request) => grows(request) || (protocol === 'epaxos' && hasWritingScript(request)));
  const allowed = requests.filter((_, i) => !isRefused[i]);
  let executed: readonly Reply[] = [];
  if (allowed.some(hasWritingScript)) executed = (await client.submit(markedAsMemoryFull(allowed))).slice(1);
  else if (allowed.length > 0) executed = await client.submit(allowed);
  const replies: Reply[] = [];
  let next = 0;
  for (const [i, request] of requests.entries()) {
    if (!isRefused[i] && next === executed.length) break;
    replies.push(isRefused[i] ? refusalOf(request) : executed[next++]!);
  }
  return replies;
};
