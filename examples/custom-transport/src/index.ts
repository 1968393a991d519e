export { redisTransport } from './redis-transport.js';
export { type WebSocketOptions, webSocketTransport } from './web-socket-transport.js';
