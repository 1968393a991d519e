export type { NatsConnection, NatsMessage, NatsSubscription } from './nats-client-api.js';
export { NatsTransport } from './nats-transport.js';
export type { NatsConnectionOptions, NatsLimits, NatsOptions, NatsServersOptions } from './options.js';
export { natsTransport } from './transport-module.js';
