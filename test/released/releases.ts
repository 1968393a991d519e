/** The commit of the last release, which is the only one that runs in a cluster with this version. */
export const LAST_RELEASE = 'f4e3a84c1';
