/**
 * The version of Synod that this node runs. The repository's build scripts append a build id: in `0.15.0+20261222T1430.ab12cd3`, the commit
 * time (UTC) and a digest of the sources.
 */
export const VERSION: string = '0.15.0';
