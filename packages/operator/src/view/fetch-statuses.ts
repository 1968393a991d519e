import type { ClosedOperatorStatus } from '../status/status.js';
import { HUNG_PROCESS_ADVICE } from '../text/format.js';
import type { AdminAddress } from './admin-address.js';
import { jsonFrom, sendRequest } from './admin-http-client.js';
import { CliError, EXIT } from './cli-error.js';
import { assertSingleCluster } from './single-cluster.js';
import type { StatusResult } from './status-result.js';
import { unresponsiveText } from './unresponsive-text.js';

/** Requests the status from every address. Throws `CliError` if none responds, or if nodes of different clusters do. */
export const fetchStatuses = async (addresses: readonly AdminAddress[], signal?: AbortSignal): Promise<readonly StatusResult[]> => {
  const answers = await Promise.all(addresses.map((address) => fetchStatus(address, signal)));
  const silent = answers.flatMap((answer) => ('problem' in answer ? [answer] : []));
  if (silent.length < answers.length) {
    assertSingleCluster(answers);
    return answers;
  }
  const { problem: first } = silent[0] as (typeof silent)[number];
  if (first.exit !== EXIT.noResponse) throw first;
  const advice = silent.some(({ problem }) => problem.portState === 'HUNG')
    ? HUNG_PROCESS_ADVICE
    : 'Start the nodes, or name their operator ports with --at HOST:PORT,HOST:PORT or SYNOD_AT. A node opens its port with SYNOD_OPERATOR or the operator() part. If a node does not start, check its log';
  throw new CliError(EXIT.noResponse, `${unresponsiveText(silent).join('; ')}. ${advice}`, first.code);
};

export const fetchStatus = async (address: AdminAddress, signal?: AbortSignal): Promise<StatusResult> => {
  const startedAt = Date.now();
  try {
    const status = await jsonFrom<ClosedOperatorStatus>(address, await sendRequest(address, '/status', signal && { signal }));
    const { time = startedAt } = status;
    return { place: address, status, clock: { least: time - Date.now(), most: time - startedAt } };
  } catch (error) {
    if (error instanceof CliError) return { place: address, problem: error };
    throw error;
  }
};
