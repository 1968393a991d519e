import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { onTestFinished } from 'vitest';

/** A range for documentation (RFC 5737). The namespaces have no route to any other network. */
const NETWORK = '192.0.2';
const IS_ROOT = process.getuid?.() === 0;

const enter = ({ pid }: ChildProcess): readonly string[] => [
  'nsenter',
  `--target=${pid}`,
  '--net',
  ...(IS_ROOT ? [] : ['--user', '--preserve-credentials']),
];

/** Starts a process that keeps a new namespace alive until the test, or its process, ends. */
const holdNamespace = async ([program, ...args]: readonly string[]): Promise<ChildProcess> => {
  const holder = spawn(program!, [...args, 'sh', '-c', 'ip link set lo up && echo && exec cat'], { stdio: ['pipe', 'pipe', 'inherit'] });
  onTestFinished(() => void holder.kill());
  const [first] = await Promise.race([once(holder.stdout, 'data'), once(holder, 'exit')]);
  if (!Buffer.isBuffer(first)) throw new Error('a network namespace needs unshare, nsenter, ip, and the permission to create one');
  return holder;
};

const ip = (namespace: ChildProcess, ...commands: readonly string[]): void => {
  const [program, ...args] = enter(namespace);
  execFileSync(program!, [...args, 'ip', '-batch', '-'], { input: `${commands.join('\n')}\n` });
};

/** Hosts with addresses beyond loopback, each in a Linux network namespace of its own, and joined by a bridge. */
export class NetworkNamespaces {
  private constructor(private readonly hosts: ReadonlyMap<string, { readonly holder: ChildProcess; readonly address: string }>) {}

  static async open(names: readonly string[]): Promise<NetworkNamespaces> {
    const bridge = await holdNamespace(['unshare', '--net', ...(IS_ROOT ? [] : ['--map-root-user'])]);
    ip(bridge, 'link add hub type bridge', 'link set hub up');
    const hosts = await Promise.all(
      names.map(async (name, i) => {
        const [holder, address] = [await holdNamespace([...enter(bridge), 'unshare', '--net']), `${NETWORK}.${i + 1}`];
        ip(bridge, `link add port${i} type veth peer name eth0 netns ${holder.pid}`, `link set port${i} master hub up`);
        ip(holder, `address add ${address}/24 dev eth0`, 'link set eth0 up');
        return [name, { holder, address }] as const;
      }),
    );
    return new NetworkNamespaces(new Map(hosts));
  }

  addressOf(host: string): string {
    return this.hosts.get(host)!.address;
  }

  /** Returns the command line that runs `command` on a host. Signals reach the command itself. */
  on(host: string, command: readonly string[]): readonly string[] {
    return [...enter(this.hosts.get(host)!.holder), ...command];
  }
}
