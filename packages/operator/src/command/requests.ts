import type { IncomingMessage } from 'node:http';
import type { AdminAddress } from '../view/admin-address.js';
import { type AdminRequestOptions, jsonFrom, sendRequest } from '../view/admin-http-client.js';
import { type CliError, ConnectionLostError, EXIT, failure } from '../view/cli-error.js';
import { fetchStatuses } from '../view/fetch-statuses.js';
import type { StatusSuccess } from '../view/single-cluster.js';

/** Sends a POST request to a node, and parses its response. Throws `CliError`. */
export const post = async <Answer>(address: AdminAddress, path: string, options: AdminRequestOptions): Promise<Answer> =>
  jsonFrom<Answer>(address, await sendRequest(address, path, { method: 'POST', ...options }));

/** Sends a GET request to a node, and returns its response unread. Throws `CliError` if the node refuses it. */
export const download = async (address: AdminAddress, path: string, options: AdminRequestOptions): Promise<IncomingMessage> => {
  const response = await sendRequest(address, path, options);
  if (response.statusCode !== 200) await jsonFrom(address, response);
  return response;
};

export const backupPath = (groups: Iterable<string>): string =>
  `/backup?${new URLSearchParams([...groups].map((group): [string, string] => ['group', group]))}`;

/** The path of a backup that the command can read without a key. */
export const exportPath = (groups: Iterable<string>): string => `${backupPath(groups)}&unencrypted`;

export const transferInterrupted = ({ text }: AdminAddress): CliError =>
  new ConnectionLostError(EXIT.failure, `the node at ${text} closed the connection during the transfer; try again`, 'NOBODY_ANSWERS');

export const fetchRunningNodes = async (addresses: readonly AdminAddress[]): Promise<StatusSuccess[]> =>
  (await fetchStatuses(addresses)).flatMap((answer) => ('status' in answer && answer.status.state === 'running' ? answer : []));

export const noneRunning = (): CliError => failure('none of the responding nodes is running yet; see "synod status"', 'NOT_RUNNING');
