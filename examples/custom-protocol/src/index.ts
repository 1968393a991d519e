export type { AtomicRegisterClient, CallOptions } from './client.ts';
export type { AtomicRegisterOptions } from './options.ts';
export { atomicRegister } from './protocol.ts';
