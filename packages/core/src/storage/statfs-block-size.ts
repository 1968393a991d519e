/** The `statfs` `type` of FUSE and virtiofs on Linux. */
const FUSE_FS_TYPE = 0x65735546;

/**
 * Returns the size in bytes of the blocks that `statfs` counts. Node.js reports it as `frsize`. Other runtimes may only have
 * `bsize`, which is the same except on FUSE, where it is the preferred write size: 1 MiB with Docker Desktop, whose blocks are 4 KiB. So
 * FUSE blocks are capped at 4 KiB. Smaller blocks are rare, and larger ones only make the disk appear smaller than it is.
 */
export const blockBytes = ({ type, bsize, frsize }: { readonly type?: number; readonly bsize: number; readonly frsize?: number }): number =>
  frsize || (type === FUSE_FS_TYPE ? Math.min(bsize, 4096) : bsize);
