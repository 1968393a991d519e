import { withProgress } from '@synod/run/internal/settings';
import { EXIT_FAILURE, EXIT_USAGE, logLine } from '../cli-helpers.js';
import { acceptorsOf, hasLeader, type KvConfig, majorityOf, type NodeConfig } from '../config.js';
import { hasPersistedData } from '../has-persisted-data.js';
import { eventText } from '../operator/event-text.js';
import { LeaderTracker } from '../operator/leader-tracker.js';
import { commandText } from '../operator/shell-command-hints.js';
import { NodeProcess, type NotStartedError } from './node-process.js';
import { howToStop, listeningNodes, namesOf, type RunningNode, respondingNodes } from './running-nodes.js';
import { describeRunningStore, removeRunFile, writeRunFile } from './running-store-file.js';

/** Interval in ms between progress messages during a long wait. */
const PROGRESS_INTERVAL_MS = 4_000;

const log = (line: string): void => logLine(line);

/** Runs all nodes of a deployment as child processes, and prints the events that the user needs to know about. */
export class LocalClusterSupervisor {
  readonly #processes: readonly NodeProcess[];
  readonly #leaderTracker = new LeaderTracker((leader) => this.#onLeader(leader));
  readonly #mayNotVote = new Set<string>();
  /** The nodes that have existing data to recover. */
  readonly #nodesWithData: ReadonlySet<string>;
  readonly #firstLeader = Promise.withResolvers<string>();
  #onLeader: (leader: string) => void = this.#firstLeader.resolve;
  #stopping = false;
  /** Why the cluster cannot reach consensus: the latest reason that a node has reported, or a generic one if none has. */
  #obstacle = 'a quorum of the voting nodes must be up and connected';

  constructor(
    private readonly config: KvConfig,
    private readonly configFile: string | undefined,
    verbose: boolean,
  ) {
    this.#nodesWithData = new Set(config.nodes.filter((node) => hasPersistedData(config, node)).map(({ id }) => id));
    const logIfVerbose = (line: string): void => (verbose ? log(line) : undefined);
    this.#processes = config.nodes.map(
      ({ id, operator }) =>
        new NodeProcess({
          id,
          configFile,
          onLine: logIfVerbose,
          tells: (event) => {
            this.#leaderTracker.onEvent(event);
            if (event.event === 'unavailable') this.#obstacle = String(event.reason);
            if (event.event !== 'generation refused' || this.#mayNotVote.has(id)) return;
            this.#mayNotVote.add(id);
            if (!verbose) log(`node ${id} ${eventText(event, undefined, operator !== undefined)}`);
          },
        }),
    );
  }

  /** Starts the nodes and waits for a leader, if the protocol has one. Then prints the text that `advice` returns for the serving nodes. */
  async run(advice: (listening: readonly NodeConfig[]) => string): Promise<void> {
    await this.#start();
    if (this.#stopping) return;
    this.config.nodes.forEach(({ id, redis, address, client, operator }, i) => {
      const { pid, hasListened } = this.#processes[i]!;
      if (!hasListened) return;
      const addresses = [
        redis && `Redis on ${redis.host}:${redis.port}`,
        address && `peers on ${address}`,
        client && `client nodes on ${client}`,
        operator && `operators on http://${operator.host}:${operator.port}`,
      ];
      log(`node ${id}  ${addresses.filter(Boolean).join(', ')}, PID ${pid}`);
    });
    for (const each of this.#processes) if (each.hasListened) void each.ended.then(() => this.#onNodeExit(each));
    writeRunFile(this.config);
    const { data, storage, nodes, protocol } = this.config;
    const isLeaderBased = hasLeader(protocol);
    if (isLeaderBased)
      await withProgress(this.#firstLeader.promise, PROGRESS_INTERVAL_MS, (seconds) =>
        log(`no node leads yet (${seconds} s): ${this.#obstacle}`),
      );
    const listening = nodes.filter((_, i) => this.#processes[i]!.hasListened);
    const leaderText = isLeaderBased ? `node ${this.#leaderTracker.leader} leads` : 'each node leads what its own clients send';
    log(`${leaderText}; data in ${storage === 'memory' ? 'memory' : data}\n${advice(listening)}`);
    this.#onLeader = (other) => log(`node ${other} leads now`);
  }

  async stop(code: number): Promise<never> {
    if (!this.#stopping) {
      this.#stopping = true;
      const stopped = Promise.all(this.#processes.filter(({ running }) => running).map((each) => each.stop()));
      await withProgress(stopped, PROGRESS_INTERVAL_MS, (seconds) => log(`the nodes are still stopping (${seconds} s)`));
      removeRunFile(this.config);
      const others = await this.#restartedNodes();
      if (others.length > 0)
        log(
          `stopped, except for ${namesOf(others)}: restarted by another program, and still running. To stop the rest: ${howToStop(others)}`,
        );
      else if (code === 0) log('stopped');
    }
    process.exit(code);
  }

  /** Waits until enough nodes are serving. Exits the process if too many fail to start. */
  async #start(): Promise<void> {
    const all = this.#processes.map(({ listening }) => listening);
    const logProgress = (seconds: number): void => {
      const waiting = this.#processes.filter(({ hasListened, running }) => running && !hasListened).map(({ id }) => id);
      const { servers } = this.config;
      const natsHint = servers === undefined ? '' : `, or finding no NATS server at ${servers.join(', ')}`;
      const [old, fresh] = [waiting.filter((id) => this.#nodesWithData.has(id)), waiting.filter((id) => !this.#nodesWithData.has(id))];
      if (old.length > 0) log(`node ${old.join(', ')}: still recovering its data${natsHint} (${seconds} s)`);
      if (fresh.length > 0) log(`node ${fresh.join(', ')}: still starting${natsHint} (${seconds} s)`);
    };
    const failure = await withProgress(Promise.all(all), PROGRESS_INTERVAL_MS, logProgress).catch((error: NotStartedError) => error);
    if (!(failure instanceof Error) || this.#stopping) return;
    // One node's failure to start must not stop the others from serving, if they are a majority.
    const results = await withProgress(Promise.allSettled(all), PROGRESS_INTERVAL_MS, logProgress);
    if (this.#stopping) return;
    const failures = results.flatMap((result, i) =>
      result.status === 'rejected' ? [{ id: this.#processes[i]!.id, reason: result.reason as NotStartedError }] : [],
    );
    if (2 * failures.length >= results.length) {
      const running = failures.some(({ reason }) => reason.code === 'STORAGE_LOCKED') ? describeRunningStore(this.config) : undefined;
      const others = running === undefined ? await respondingNodes(this.config.nodes.filter((_, i) => !this.#processes[i]!.running)) : [];
      const detail =
        others.length === 0 ? failure.message : `It is already running: ${namesOf(others)}. Use it, or stop it: ${howToStop(others)}`;
      console.error(`The store did not start. ${running ?? detail}`);
      return this.stop(failures.every(({ reason }) => reason.exitCode === EXIT_USAGE) ? EXIT_USAGE : EXIT_FAILURE);
    }
    for (const { id, reason } of failures) console.error(`Node ${id} did not start; the other nodes continue. ${reason.message}`);
  }

  async #onNodeExit({ id, ended, lastError }: NodeProcess): Promise<void> {
    if (this.#stopping) return;
    const { code, signal } = await ended;
    const exitText = signal === null ? `exit code ${code}` : signal;
    const acceptors = acceptorsOf(this.config);
    const restarted = await this.#restartedNodes();
    const isUp = (node: string): boolean =>
      restarted.some((other) => other.id === node) || this.#processes.some((each) => each.id === node && each.running);
    const running = acceptors.filter((node) => isUp(node.id)).length;
    const quorumSize = majorityOf(acceptors);
    log(`node ${id} ended (${exitText})${code ? `: ${lastError}` : ''}`);
    log(
      `  ${running} of ${acceptors.length} voting nodes run here, and ${quorumSize} are needed: the store ${running >= quorumSize ? 'is still available' : 'is unavailable until more are running'}`,
    );
    log(`  to start it again:  ${commandText('node')} --node ${id}${this.configFile === undefined ? '' : ` --config ${this.configFile}`}`);
    if (!this.#processes.some((each) => each.running)) await this.stop(restarted.length === 0 ? EXIT_FAILURE : 0);
  }

  /**
   * Returns the nodes that were restarted outside this process: their child process has ended, but their port accepts connections again.
   */
  #restartedNodes(): Promise<readonly RunningNode[]> {
    return listeningNodes(this.config.nodes.filter((_, i) => this.#processes[i]!.hasListened && !this.#processes[i]!.running));
  }
}
