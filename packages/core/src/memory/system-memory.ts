import { type NodeProcess, nodeProcess } from '../node-process.js';

/** Each version of Linux's cgroups: its line in `/proc/self/cgroup`, its mount point, and its files with memory limits. */
const CGROUP_VERSIONS = [
  { line: /^0::(.*)/m, root: '/sys/fs/cgroup', files: ['memory.max', 'memory.high'] },
  { line: /^\d+:(?:\w+,)*memory(?:,\w+)*:(.*)/m, root: '/sys/fs/cgroup/memory', files: ['memory.limit_in_bytes'] },
];

/** Returns the smallest memory limit in bytes of the process's cgroup and its visible ancestors. `read` returns '' for a missing file. */
export const cgroupLimitBytes = (read: (path: string) => string): number => {
  const groups = read('/proc/self/cgroup');
  const limits = CGROUP_VERSIONS.flatMap(({ line, root, files }) => {
    const names = line.exec(groups)?.[1]?.split('/') ?? [];
    return names.flatMap((_, i) => files.map((file) => Number(read(`${root}${names.slice(0, i + 1).join('/')}/${file}`))));
  });
  return Math.min(...limits.filter((bytes) => bytes > 0));
};

/** Returns the memory in bytes that Node.js itself assumes: the limit of the process's own cgroup, or else the machine's memory. */
export const ownMemoryBytes = (process: NodeProcess): number =>
  // If the system sets no limit, `constrainedMemory` returns 0 or more than any machine has.
  Math.min(process.constrainedMemory?.() || Number.POSITIVE_INFINITY, process.getBuiltinModule('node:os').totalmem());

/** Returns the memory in bytes that this process may use, under the limits of all its cgroups. It does not run in a browser. */
export const systemMemoryBytes = (): number => {
  const process = nodeProcess() as NodeProcess;
  const read = (path: string): string => {
    try {
      return process.getBuiltinModule('node:fs').readFileSync(path, 'utf8');
    } catch {
      return '';
    }
  };
  return Math.min(ownMemoryBytes(process), cgroupLimitBytes(read));
};
