import { acceptorsOf, hasLeader, type KvConfig, majorityOf, type NodeConfig } from '../config.js';
import { hasPersistedData } from '../kept-data.js';
import { commandText } from '../operator/command-text.js';
import { eventText } from '../operator/event-text.js';
import { LeaderTracker } from '../operator/leader-tracker.js';
import { withProgress } from '../operator/with-progress.js';
import { EXIT_FAILURE, EXIT_USAGE, logLine } from '../program.js';
import { NodeProcess, type NotStartedError } from './node-process.js';
import { describeRunningStore, removeRunFile, writeRunFile } from './run-file.js';
import { howToStop, listeningNodes, namesOf, type RunningNode, respondingNodes } from './running-nodes.js';

/** Interval in ms between progress messages during a long wait. */
const PROGRESS_INTERVAL_MS = 4_000;

const say = (line: string): void => logLine(line);

/** Runs all nodes of a deployment as child processes, and prints the events that the user needs to know about. */
export class LocalStore {
  readonly #processes: readonly NodeProcess[];
  readonly #leaderTracker = new LeaderTracker((leader) => this.#leads(leader));
  readonly #mayNotVote = new Set<string>();
  /** The nodes that have existing data to recover. */
  readonly #keptData: ReadonlySet<string>;
  readonly #firstLeader: Promise<unknown>;
  #leads!: (leader: string) => void;
  #stopping = false;
  /** The most recent reason that a node gave for being unable to decide. */
  #obstacle = 'a quorum of the voting nodes must be up and connected';

  constructor(
    private readonly config: KvConfig,
    private readonly configFile: string | undefined,
    verbose: boolean,
  ) {
    this.#firstLeader = new Promise((resolve) => {
      this.#leads = resolve;
    });
    this.#keptData = new Set(config.nodes.filter((node) => hasPersistedData(config, node)).map(({ id }) => id));
    const says = (line: string): void => (verbose ? say(line) : undefined);
    this.#processes = config.nodes.map(
      ({ id, operator }) =>
        new NodeProcess({
          id,
          configFile,
          says,
          tells: (event) => {
            this.#leaderTracker.hear(event);
            if (event.event === 'unavailable') this.#obstacle = String(event.reason);
            if (event.event !== 'generation refused' || this.#mayNotVote.has(id)) return;
            this.#mayNotVote.add(id);
            if (!verbose) say(`node ${id} ${eventText(event, undefined, operator !== undefined)}`);
          },
        }),
    );
  }

  /**
   * Starts the nodes, waits for a leader if the protocol has one, and prints the result of `advice`, which gets the nodes that are serving.
   */
  async run(advice: (listening: readonly NodeConfig[]) => string): Promise<void> {
    await this.#start();
    if (this.#stopping) return;
    this.config.nodes.forEach(({ id, redis, address, client, operator }, i) => {
      const { pid, listens } = this.#processes[i]!;
      if (!listens) return;
      const places = [
        redis && `Redis on ${redis.host}:${redis.port}`,
        address && `peers on ${address}`,
        client && `client nodes on ${client}`,
        operator && `operators on http://${operator.host}:${operator.port}`,
      ];
      say(`node ${id}  ${places.filter(Boolean).join(', ')}, PID ${pid}`);
    });
    for (const each of this.#processes) if (each.listens) void each.ended.then(() => this.#ended(each));
    writeRunFile(this.config);
    const { data, storage, nodes, protocol } = this.config;
    const leads = hasLeader(protocol);
    if (leads)
      await withProgress(this.#firstLeader, PROGRESS_INTERVAL_MS, (seconds) => say(`no node leads yet (${seconds} s): ${this.#obstacle}`));
    const listening = nodes.filter((_, i) => this.#processes[i]!.listens);
    const who = leads ? `node ${this.#leaderTracker.leader} leads` : 'each node leads what its own clients send';
    say(`${who}; data in ${storage === 'memory' ? 'memory' : data}\n${advice(listening)}`);
    this.#leads = (other) => say(`node ${other} leads now`);
  }

  async stop(code: number): Promise<never> {
    if (!this.#stopping) {
      this.#stopping = true;
      await Promise.all(this.#processes.filter(({ running }) => running).map((each) => each.stop()));
      removeRunFile(this.config);
      const others = await this.#startedAgain();
      if (others.length > 0)
        say(
          `stopped, except for ${namesOf(others)}: restarted by another program, and still running. To stop the rest: ${howToStop(others)}`,
        );
      else if (code === 0) say('stopped');
    }
    process.exit(code);
  }

  /** Waits until enough nodes are serving. Exits the process if too many fail to start. */
  async #start(): Promise<void> {
    const all = this.#processes.map(({ listening }) => listening);
    const recovering = (seconds: number): void => {
      const waiting = this.#processes.filter(({ listens, running }) => running && !listens).map(({ id }) => id);
      const { servers } = this.config;
      const or = servers === undefined ? '' : `, or finding no NATS server at ${servers.join(', ')}`;
      const [old, fresh] = [waiting.filter((id) => this.#keptData.has(id)), waiting.filter((id) => !this.#keptData.has(id))];
      if (old.length > 0) say(`node ${old.join(', ')}: still recovering its data${or} (${seconds} s)`);
      if (fresh.length > 0) say(`node ${fresh.join(', ')}: still starting${or} (${seconds} s)`);
    };
    const failure = await withProgress(Promise.all(all), PROGRESS_INTERVAL_MS, recovering).catch((error: NotStartedError) => error);
    if (!(failure instanceof Error) || this.#stopping) return;
    // One node's failure to start must not stop the others from serving, if they are a majority.
    const results = await withProgress(Promise.allSettled(all), PROGRESS_INTERVAL_MS, recovering);
    if (this.#stopping) return;
    const failures = results.flatMap((result, i) =>
      result.status === 'rejected' ? [{ id: this.#processes[i]!.id, reason: result.reason as NotStartedError }] : [],
    );
    if (2 * failures.length >= results.length) {
      const running = failures.some(({ reason }) => reason.message.includes('STORAGE_LOCKED'))
        ? describeRunningStore(this.config)
        : undefined;
      const others = running === undefined ? await respondingNodes(this.config.nodes.filter((_, i) => !this.#processes[i]!.running)) : [];
      const held =
        others.length === 0 ? failure.message : `It is already running: ${namesOf(others)}. Use it, or stop it: ${howToStop(others)}`;
      console.error(`The store did not start. ${running ?? held}`);
      return this.stop(failures.every(({ reason }) => reason.exitCode === EXIT_USAGE) ? EXIT_USAGE : EXIT_FAILURE);
    }
    for (const { id, reason } of failures) console.error(`Node ${id} did not start; the other nodes continue. ${reason.message}`);
  }

  async #ended({ id, ended, lastError }: NodeProcess): Promise<void> {
    if (this.#stopping) return;
    const { code, signal } = await ended;
    const how = signal === null ? `exit code ${code}` : signal;
    const acceptors = acceptorsOf(this.config);
    const elsewhere = await this.#startedAgain();
    const isUp = (node: string): boolean =>
      elsewhere.some((other) => other.id === node) || this.#processes.some((each) => each.id === node && each.running);
    const running = acceptors.filter((node) => isUp(node.id)).length;
    const need = majorityOf(acceptors);
    say(`node ${id} ended (${how})${code ? `: ${lastError}` : ''}`);
    say(
      `  ${running} of ${acceptors.length} voting nodes run here, and ${need} are needed: the store ${running >= need ? 'is still available' : 'is unavailable until more are running'}`,
    );
    say(`  to start it again:  ${commandText('node')} --node ${id}${this.configFile === undefined ? '' : ` --config ${this.configFile}`}`);
    if (!this.#processes.some((each) => each.running)) await this.stop(elsewhere.length === 0 ? EXIT_FAILURE : 0);
  }

  /** Returns the nodes whose child process has ended, but which are running again, restarted with the command that was printed. */
  #startedAgain(): Promise<readonly RunningNode[]> {
    return listeningNodes(this.config.nodes.filter((_, i) => this.#processes[i]!.listens && !this.#processes[i]!.running));
  }
}
