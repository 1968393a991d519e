const WRONG_USER =
  'The user that runs the node must own the directory and all that is in it; perhaps the node ran as another user before, as root for ' +
  'instance: chown -R the directory to this one';
const NO_DIRECTORY = "A file stands where a directory should be: name a directory that is absent, empty or this node's own";
const TOO_MANY_FILES = 'Too many files are open: raise the limit (ulimit -n, LimitNOFILE of systemd)';
const NO_LOCKS = 'This file system has no locks, without which two nodes could write one log: use a local disk';

/** Operator advice for OS errors, by error code. */
const ADVICE: Readonly<Record<string, string>> = {
  EACCES: WRONG_USER,
  EPERM: WRONG_USER,
  EROFS: 'The file system is mounted for reading alone: mount it for writing. If the kernel did that after an error, see to the disk first',
  EEXIST: NO_DIRECTORY,
  ENOTDIR: NO_DIRECTORY,
  EMFILE: TOO_MANY_FILES,
  ENFILE: TOO_MANY_FILES,
  ENOLCK: NO_LOCKS,
  ENOTSUP: NO_LOCKS,
  EIO: 'The disk failed: the log of the kernel says more. If the disk is dying, bring back its contents as they are now, not an older copy',
};

/**
 * Advice for a node whose data is corrupt or incomplete. The data is moved aside rather than deleted, because recovery needs it if a
 * majority is lost.
 */
export const STAYS_OUT =
  'until then the other nodes serve without this one. If that cannot be done, move the data aside, without deleting them, start ' +
  'the node with an empty directory, and replace it (docs/membership.md)';

/** Returns operator advice for a disk error code, in full sentences. */
export const adviceOn = (code: unknown): string => `${ADVICE[String(code)] ?? 'See to the cause'}. Then start the node again`;
