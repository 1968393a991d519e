export { newCurveKeys, type ZmqCurve, type ZmqServerCurve } from './curve.js';
export type { ZmqClientOptions, ZmqLimits, ZmqListenOptions, ZmqOptions, ZmqServerOptions } from './options.js';
export { zmqTransport } from './transport-module.js';
export { type ZmqSockets, ZmqTransport } from './zmq-transport.js';
