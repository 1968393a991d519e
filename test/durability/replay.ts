import { relative } from 'node:path';
import { DiskContents } from '../../packages/core/dist/simulation/disk-contents.js';
import { Directory, type FileSystemModel, type Inode } from './file-system-model.js';
import { bytesOf, type SystemCall, type TraceEvent } from './strace.js';

/** A moment in a trace at which the model is checked. */
export type Moment =
  | { readonly kind: 'before a sync completes' | 'after a change' | 'at the end' }
  | { readonly kind: 'at an acknowledgment'; readonly acknowledgment: unknown };

interface OpenFile {
  readonly inode: Inode;
  readonly flags: readonly string[];
  position: number;
}

const STDOUT = '1';

/**
 * Applies to `model` the system calls on files below `root`, and pauses at each moment of interest. Each write to standard output is an
 * acknowledgment in JSON. It counts from the entry to the call, while a change counts only from the exit.
 */
export function* replay(trace: readonly TraceEvent[], root: string, model: FileSystemModel): Generator<Moment> {
  const descriptors = new Map<string, OpenFile>();
  const runningSyncs = new Map<SystemCall, () => void>();
  for (const { phase, call } of trace) {
    const [descriptor = '', second] = call.args;
    const file = descriptors.get(descriptor);
    const completeSync = runningSyncs.get(call);
    if (phase === 'entry') {
      if (call.name === 'close') descriptors.delete(descriptor);
      else if (file && call.name.endsWith('sync')) runningSyncs.set(call, model.startSync(file.inode));
      else if (call.name === 'write' && descriptor === STDOUT)
        yield { kind: 'at an acknowledgment', acknowledgment: JSON.parse(bytesOf(second).toString()) };
    } else if (completeSync) {
      yield { kind: 'before a sync completes' };
      completeSync();
    } else if (file) yield* changeFile(call, file, model);
    else if (/^(open|rename|unlink|mkdir|rmdir)/.test(call.name)) {
      const paths = call.args.filter((text) => text.startsWith('"')).map((text) => bytesOf(text).toString());
      const [path, target = ''] = paths.filter((each) => `${each}/`.startsWith(`${root}/`)).map((each) => relative(root, each) || '.');
      if (path === undefined || path.startsWith('..')) continue;
      if (call.name === 'openat') {
        const opened = open(path, call.args[2]?.split('|') ?? [], model);
        if (opened) descriptors.set(String(call.result), opened);
      } else if (call.name.startsWith('rename')) model.rename(path, target);
      else if (call.name.startsWith('mkdir')) model.create(path, new Directory());
      else model.remove(path);
      yield { kind: 'after a change' };
    }
  }
  yield { kind: 'at the end' };
}

const open = (path: string, flags: readonly string[], model: FileSystemModel): OpenFile | undefined => {
  const inode = model.find(path) ?? (flags.includes('O_CREAT') ? model.create(path, new DiskContents()) : undefined);
  if (inode instanceof DiskContents && inode.size > 0 && flags.includes('O_TRUNC')) model.truncate(inode, 0);
  return inode && { inode, flags, position: 0 };
};

function* changeFile({ name, args, result }: SystemCall, file: OpenFile, model: FileSystemModel): Generator<Moment> {
  const { inode, flags } = file;
  if (inode instanceof Directory) return;
  if (name === 'lseek') file.position = result;
  if (name === 'ftruncate') model.truncate(inode, Number(args[1]));
  if (!name.includes('write')) return;
  const isPositioned = name.startsWith('p');
  // strace prints a vector as `[{iov_base="…", iov_len=1}, …]`.
  const buffers = name.endsWith('v') ? args.flatMap((text) => /iov_base=(".*")/.exec(text)?.[1] ?? []) : [args[1]];
  if (flags.includes('O_APPEND')) file.position = inode.size;
  const position = isPositioned ? Number(args.at(-1)) : file.position;
  if (!isPositioned) file.position += result;
  inode.write(position, Buffer.concat(buffers.map((buffer) => bytesOf(buffer))).subarray(0, result));
  if (!flags.includes('O_DSYNC') || !model.guarantees.hasDurableWrites) return yield { kind: 'after a change' };
  yield { kind: 'before a sync completes' };
  inode.completeSync(inode.writePoint(position, result));
}
