import { execFileSync } from 'node:child_process';

/** Returns the KiB that V8 maps for the machine code of each thread. That is about 512 MiB, nearly all of it never touched. */
const codeRangeKib = (): number => {
  const maps = execFileSync(process.execPath, ['--print', 'fs.readFileSync("/proc/self/maps", "utf8")'], { encoding: 'utf8', env: {} });
  const sizes = Array.from(maps.matchAll(/^(\w+)-(\w+) rwxp/gm), ([, start, end]) => Number(`0x${end}`) - Number(`0x${start}`));
  return sizes.reduce((sum, bytes) => sum + bytes, 0) / 1024;
};

/** Returns the shell command that leaves `kib` of writable memory to a Node process without worker threads. Linux only. */
export const dataLimitCommand = (kib: number): string => `ulimit -d ${kib + codeRangeKib()}`;
