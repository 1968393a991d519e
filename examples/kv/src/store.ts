/** @deprecated Use `@synod/redis-store`. */
export * from '@synod/redis-store';
