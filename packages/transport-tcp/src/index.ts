export type { TcpLimits, TcpOptions } from './options.js';
export { TcpTransport } from './tcp-transport.js';
export type { TcpTls } from './tls.js';
export { tcpTransport } from './transport-module.js';
