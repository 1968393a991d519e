const WRONG_USER =
  'The user that runs the node must own the directory and its contents. The node may have run as another user before, such as ' +
  'root: chown -R the directory to the current user';
const NO_DIRECTORY = "The path contains a file where a directory is expected. Specify a directory that is absent, empty or this node's own";
const TOO_MANY_FILES = 'Too many files are open: raise the limit (ulimit -n, LimitNOFILE of systemd)';
const NO_LOCKS = 'This file system does not support locks, so two nodes could write to one log. Use a local disk';

/** Operator advice for OS errors, by error code. */
const ADVICE: Readonly<Record<string, string>> = {
  EACCES: WRONG_USER,
  EPERM: WRONG_USER,
  EROFS:
    'The file system is mounted read-only. Remount it read-write; if the kernel made it read-only after an error, check the disk first',
  EEXIST: NO_DIRECTORY,
  ENOTDIR: NO_DIRECTORY,
  EMFILE: TOO_MANY_FILES,
  ENFILE: TOO_MANY_FILES,
  ENOLCK: NO_LOCKS,
  ENOTSUP: NO_LOCKS,
  EIO: 'The disk failed; see the kernel log for details. If you replace the disk, restore its current contents, not an older copy',
};

/**
 * Operator advice for a node whose data is corrupt or incomplete. It says to move the data aside rather than delete it, because disaster
 * recovery needs it if a majority of the nodes is lost.
 */
export const STAYS_OUT =
  'until then the other nodes serve without this one. If that is not possible, move the data aside without deleting it, start ' +
  'the node with an empty directory, and replace it (docs/membership.md). Do that only if the other nodes are a working majority; ' +
  'otherwise see docs/backup.md';

/** Returns operator advice for a disk error code, in full sentences. */
export const adviceOn = (code: unknown): string => `${ADVICE[String(code)] ?? 'Fix the cause'}. Then start the node again`;
