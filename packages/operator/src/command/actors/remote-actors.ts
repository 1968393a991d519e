import { oneLine } from '@synod/core/internal/text';
import type { ActorAddress, TurnReport } from '@synod/durable-actors/internal';
import { actorStatusOf } from '../../view/actor-status.js';
import type { AdminAddress } from '../../view/admin-address.js';
import { jsonFrom, sendRequest } from '../../view/admin-http-client.js';
import { CliError, failure, isTransient, usageError } from '../../view/cli-error.js';
import type { Invocation } from '../command-interface.js';
import { fetchRunningNodes, noneRunning } from '../requests.js';

/** Max time in ms to wait for a response. It covers the node's own deadlines for a read and a write, and the scan of a large store. */
const RESPONSE_TIMEOUT_MS = 30_000;

/** A running node that has a replica of a group of durable actors. */
export interface ActorReplica {
  readonly group: string;
  readonly node: string;
  readonly address: AdminAddress;
  readonly members: readonly string[];
}

/** Finds the replicas of the groups that `--group` names, or of all groups. Those that serve come first. Throws `CliError`. */
export const findActorReplicas = async ({ places, values }: Invocation): Promise<readonly [ActorReplica, ...ActorReplica[]]> => {
  const running = (await fetchRunningNodes(places)).sort(
    (a, b) => Number(a.status.notReady !== undefined) - Number(b.status.notReady !== undefined),
  );
  if (running.length === 0) throw noneRunning();
  const replicas = running.flatMap(({ place: address, status: { node, groups } }) =>
    Object.entries(groups).flatMap(([group, report]) =>
      actorStatusOf(report) === undefined ? [] : { group, node, address, members: report.members ?? [] },
    ),
  );
  const names = [...new Set(replicas.map(({ group }) => group))];
  const unknown = values.group?.find((name) => !names.includes(name));
  const [first, ...others] = replicas.filter(({ group }) => values.group?.includes(group) ?? true);
  if (first !== undefined && unknown === undefined) return [first, ...others];
  const message =
    names.length === 0
      ? 'none of the responding nodes has durable actors; pass the port of a node with a replica in --at'
      : `there are no durable actors named ${JSON.stringify(unknown)}; choose one of ${names.join(', ')}`;
  throw failure(message, 'UNKNOWN_GROUP');
};

/** The running turns and tasks, oldest first, and the members whose turns are not known. */
export interface RunningTurns {
  readonly turns: readonly TurnReport[];
  readonly unqueriedNodes: readonly string[];
}

/** The routes of one group of durable actors. Responses hold stored text, which the caller must escape. Methods throw `CliError`. */
export class RemoteActors {
  private constructor(
    private readonly replicas: readonly [ActorReplica, ...ActorReplica[]],
    private readonly token: string | undefined,
  ) {}

  static async connect(call: Invocation): Promise<RemoteActors> {
    const replicas = await findActorReplicas(call);
    const names = [...new Set(replicas.map(({ group }) => group))];
    if (names.length > 1) throw usageError(`choose one group of actors with --group: ${names.join(', ')}`);
    return new RemoteActors(replicas, call.token);
  }

  get group(): string {
    return this.replicas[0].group;
  }

  get<Answer>(route: string, parameters: Readonly<Record<string, string>> = {}): Promise<Answer> {
    return this.#request(this.replicas[0], route, parameters);
  }

  /** Makes a request that has a body, and changes nothing. */
  search<Answer>(route: string, body: object): Promise<Answer> {
    return this.#request(this.replicas[0], route, {}, body);
  }

  async post<Answer>(route: string, body: object): Promise<Answer> {
    try {
      return await this.#request(this.replicas[0], route, {}, body);
    } catch (error) {
      if (!(error instanceof CliError) || !isTransient(error)) throw error;
      throw new CliError(error.exit, `${error.message}. The change may have been stored, so check before you repeat it`, error.code);
    }
  }

  /** Asks every node, because only the node that runs a turn knows about it. */
  async runningTurns(actor?: ActorAddress): Promise<RunningTurns> {
    const answers = await Promise.allSettled(
      this.replicas.map((replica) => this.#request<Pick<RunningTurns, 'turns'>>(replica, '/actors/turns', { ...actor })),
    );
    const queried = this.replicas.filter((_, i) => answers[i]?.status === 'fulfilled').map(({ node }) => node);
    return {
      turns: answers
        .flatMap((answer) => (answer.status === 'fulfilled' ? answer.value.turns : []))
        .sort((a, b) => b.runningMs - a.runningMs),
      unqueriedNodes: this.replicas[0].members.filter((node) => !queried.includes(node)),
    };
  }

  async #request<Answer>({ address, group }: ActorReplica, route: string, parameters: object, body?: object): Promise<Answer> {
    const options = { method: body === undefined ? 'GET' : 'POST', body, token: this.token, within: RESPONSE_TIMEOUT_MS } as const;
    const response = await sendRequest(address, `${route}?${new URLSearchParams({ group, ...parameters })}`, options);
    return jsonFrom<Answer>({ ...address, forPrograms: true }, response, RESPONSE_TIMEOUT_MS).catch((error: unknown) => {
      throw error instanceof CliError ? new CliError(error.exit, oneLine(error.message), error.code) : error;
    });
  }
}
