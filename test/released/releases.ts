/** The commit of the last release, which is the only one that runs in a cluster with this version. */
export const LAST_RELEASE = 'be8dbbf7a';
