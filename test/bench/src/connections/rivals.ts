/** The servers that the store is compared with. */
export const RIVALS = ['etcd', 'jetstream', 'redis'] as const;
export type Rival = (typeof RIVALS)[number];
