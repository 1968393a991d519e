import { setTimeout as sleep } from 'node:timers/promises';
import type { ClosedOperatorStatus } from '../status/status.js';
import { failure } from '../view/cli-error.js';
import { fetchMemberStatuses } from '../view/fetch-member-statuses.js';
import type { StatusSuccess } from '../view/single-cluster.js';
import type { Command, Invocation } from './command-interface.js';
import { post } from './requests.js';

/** Max time in ms to wait for the cluster, whose other initial nodes may still be starting. */
const FOUNDING_TIMEOUT_MS = 60_000;
const POLL_INTERVAL_MS = 200;

export const init: Command = {
  usage: 'init',
  summary: 'founds a new cluster, once',
  help: `Nodes without data wait for this command, because a first start looks like a start after the loss of all disks. Run it once, on any
initial node that votes. The cluster is founded as soon as all of those have answered that they have no data. If one has data, nothing changes.

  synod init
  synod init --at shop-a:7300`,
  options: ['at', 'token', 'json', 'help'],
  words: 0,
  run: (invocation) => foundCluster(invocation),
};

/** Founds the cluster of the given nodes, unless it exists. Throws `CliError`. */
export const foundCluster = async ({ places, token, values, print, printError }: Invocation): Promise<void> => {
  const fetchNodes = async (): Promise<StatusSuccess[]> => (await fetchMemberStatuses(places)).filter((answer) => 'status' in answer);
  const report = ({ cluster, identity }: ClosedOperatorStatus, existed: boolean): void => {
    const text = existed ? `cluster ${cluster} exists already, so nothing has changed` : `cluster ${cluster} is founded`;
    print(values.json ? JSON.stringify({ cluster, identity, existed }) : text);
  };
  let nodes = await fetchNodes();
  const existing = withCluster(nodes);
  if (existing !== undefined) return report(existing, true);

  const replies = await Promise.all(nodes.map(({ place }) => post<{ isInitialVoter: boolean }>(place, '/init', { body: {}, token })));
  const voters = nodes.filter((_, index) => replies[index]?.isInitialVoter).map(({ status }) => status.node);
  if (voters.length === 0)
    throw failure('no initial node that votes has responded. Name the operator port of one with --at HOST:PORT', 'NOT_FOUNDED');
  let reason: string | undefined;
  for (const deadline = Date.now() + FOUNDING_TIMEOUT_MS; Date.now() < deadline;) {
    await sleep(POLL_INTERVAL_MS);
    nodes = await fetchNodes();
    const founded = withCluster(nodes);
    if (founded !== undefined) return report(founded, false);
    const current = nodes.find(({ status }) => voters.includes(status.node))?.status.foundingWait?.reason;
    if (current !== undefined && current !== reason) printError(`waiting: ${current}`);
    reason = current;
  }
  throw failure(
    `the cluster is not founded yet${reason === undefined ? '' : `: ${reason}`}. The request applies until ${voters.join(', ')} ${voters.length === 1 ? 'restarts' : 'restart'}. See "synod why"`,
    'NOT_FOUNDED',
  );
};

const withCluster = (nodes: readonly StatusSuccess[]): ClosedOperatorStatus | undefined =>
  nodes.find(({ status }) => status.identity !== undefined)?.status;
