import { spawn } from 'node:child_process';
import { closeSync, mkdirSync, openSync, writeFileSync } from 'node:fs';
import { constants } from 'node:os';
import { join } from 'node:path';
import type { ApiClient } from './api-client.js';
import { type Claim, type Pod, pathOf, type Strings, type Volume } from './objects.js';

/** A container image, as folders of this machine. */
export interface Image {
  readonly command: readonly string[];
  readonly workdir: string;
  readonly env: Strings;
  /** The folder behind each path in the image. */
  readonly mounts: Strings;
}

/** A process of a container, with all its children. */
export interface ContainerProcess {
  readonly exitCode: Promise<number>;
  /** Sends SIGTERM to the process itself, as a container runtime does. */
  terminate(): void;
  /** Suspends the process and its children, like a machine that hangs. */
  freeze(): void;
  kill(): void;
}

export interface PreparedContainer {
  /** Runs a command in the container: by default its own. */
  run(command?: readonly string[]): ContainerProcess;
}

/** The container cannot start yet. The message is the reason that a kubelet reports. */
export class WaitingError extends Error {}

const SANDBOX = new URL('pod-sandbox.mjs', import.meta.url);

/** Replaces each mount path at the start of a word by its folder. */
const mapPaths = (mounts: Strings, text: string): string =>
  text.replace(/(?<=^|[\s=:'"])\/[^\s:'"]+/g, (path) => {
    const mount = Object.keys(mounts).find((each) => path === each || path.startsWith(`${each}/`));
    return mount === undefined ? path : mounts[mount] + path.slice(mount.length);
  });

const spawnGroup = ([program, ...args]: readonly string[], cwd: string, env: Strings, logFile: string): ContainerProcess => {
  const log = openSync(logFile, 'a');
  const child = spawn(program!, args, { cwd, env, stdio: ['ignore', log, log], detached: true });
  closeSync(log);
  let hasEnded = child.pid === undefined;
  const signalGroup = (signal: NodeJS.Signals): void => {
    try {
      if (!hasEnded) process.kill(-child.pid!, signal);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
    }
  };
  const exitCode = new Promise<number>((resolve) => {
    child.on('error', () => resolve(127));
    child.on('exit', (code, signal) => {
      signalGroup('SIGKILL');
      hasEnded = true;
      resolve(code ?? 128 + constants.signals[signal!]);
    });
  });
  return {
    exitCode,
    terminate: () => void child.kill('SIGTERM'),
    freeze: () => signalGroup('SIGSTOP'),
    kill: () => signalGroup('SIGKILL'),
  };
};

/** Runs containers as local processes, with folders as their volumes. */
export class ContainerRuntime {
  readonly #processes = new Set<ContainerProcess>();
  #isClosed = false;

  constructor(
    private readonly api: ApiClient,
    private readonly images: Readonly<Record<string, Image>>,
    private readonly paths: { readonly directory: string; readonly logs: string; readonly dnsSocket: string },
  ) {}

  folderOf({ metadata }: Claim): string {
    return join(this.paths.directory, 'volumes', metadata.uid);
  }

  /** The folder of a volume that lives as long as its pod. */
  scratchOf({ metadata }: Pod, volume: string): string {
    return join(this.paths.directory, 'scratch', metadata.uid, volume);
  }

  /** The file with the output of all pods that have had this name. */
  logOf(namespace: string, pod: string): string {
    return join(this.paths.logs, `${namespace}.${pod}.log`);
  }

  /** Mounts the volumes of a pod's container, and resolves its variables. Rejects with `WaitingError` if something is missing. */
  async prepare(pod: Pod, ip: string): Promise<PreparedContainer> {
    const [{ name, namespace }, [container]] = [pod.metadata, pod.spec.containers];
    const image = this.images[container.image];
    if (image === undefined) throw new WaitingError('ErrImagePull');
    const volumes = { ...image.mounts };
    for (const mount of container.volumeMounts ?? [])
      volumes[mount.mountPath] = await this.#mount(pod, pod.spec.volumes!.find((volume) => volume.name === mount.name)!);
    // This machine's own paths may start with /tmp, so that mount becomes a variable.
    const { '/tmp': TMPDIR, ...mounts } = volumes;
    const variables: Record<string, string> = { HOSTNAME: name, KUBERNETES_SERVICE_HOST: 'kubernetes.default', ...image.env };
    for (const { configMapRef } of container.envFrom ?? []) {
      const map = await this.api.call<{ readonly data: Strings }>('GET', pathOf('configmaps', namespace, configMapRef.name));
      if (map === undefined) throw new WaitingError('CreateContainerConfigError');
      Object.assign(variables, map.data);
    }
    const expand = (text: string): string => text.replace(/\$\((\w+)\)/g, (whole, key: string) => variables[key] ?? whole);
    const fields: Strings = { 'metadata.name': name, 'metadata.namespace': namespace, 'status.podIP': ip };
    for (const { name: key, value = '', valueFrom: { fieldRef, secretKeyRef: ref } = {} } of container.env ?? []) {
      const found = ref ? (await this.#secret(namespace, ref.name))?.[ref.key] : fieldRef ? fields[fieldRef.fieldPath] : expand(value);
      if (found !== undefined) variables[key] = found;
      else if (!ref?.optional) throw new WaitingError('CreateContainerConfigError');
    }
    const env = {
      ...Object.fromEntries(Object.entries(variables).map(([key, value]) => [key, mapPaths(mounts, value)])),
      ...(TMPDIR && { TMPDIR }),
      NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ''} --import=${SANDBOX}`,
      STAND_IN_POD: JSON.stringify({ dnsSocket: this.paths.dnsSocket, ip, name, namespace, machine: pod.spec.nodeName }),
    };
    const own = [...(container.command ?? (container.args ? [] : image.command)), ...(container.args ?? [])].map(expand);
    return {
      run: (command = own) => {
        const words = command.map((word) => mapPaths(mounts, word));
        return this.#track(spawnGroup(words, mapPaths(mounts, image.workdir), env, this.logOf(namespace, name)));
      },
    };
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    for (const each of this.#processes) each.kill();
    await Promise.all([...this.#processes].map(({ exitCode }) => exitCode));
  }

  #track(started: ContainerProcess): ContainerProcess {
    if (this.#isClosed) started.kill();
    this.#processes.add(started);
    void started.exitCode.then(() => this.#processes.delete(started));
    return started;
  }

  async #mount(pod: Pod, { name, persistentVolumeClaim, secret }: Volume): Promise<string> {
    const { namespace } = pod.metadata;
    if (persistentVolumeClaim !== undefined) {
      const claim = await this.api.call<Claim>('GET', pathOf('persistentvolumeclaims', namespace, persistentVolumeClaim.claimName));
      if (claim === undefined) throw new WaitingError('ContainerCreating');
      return this.folderOf(claim);
    }
    const files = secret && (await this.#secret(namespace, secret.secretName));
    if (secret !== undefined && files === undefined && !secret.optional) throw new WaitingError('ContainerCreating');
    const folder = this.scratchOf(pod, name);
    mkdirSync(folder, { recursive: true });
    for (const [file, content] of Object.entries(files ?? {})) writeFileSync(join(folder, file), content);
    return folder;
  }

  async #secret(namespace: string, name: string): Promise<Strings | undefined> {
    const secret = await this.api.call<{ readonly data?: Strings }>('GET', pathOf('secrets', namespace, name));
    return (
      secret && Object.fromEntries(Object.entries(secret.data ?? {}).map(([key, data]) => [key, Buffer.from(data, 'base64').toString()]))
    );
  }
}
