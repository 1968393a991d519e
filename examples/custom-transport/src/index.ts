export { redisTransport } from './redis-transport.ts';
export { type WebSocketOptions, webSocketTransport } from './web-socket-transport.ts';
