/**
 * Preloaded into a process to put it on a virtual host. It listens on MACHINE_ADDRESS, a loopback address that also stands for its own
 * 127.0.0.1, and resolves host names with the current contents of the file MACHINE_HOSTS.
 */
import dns from 'node:dns';
import { readFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { isIP, Server, Socket } from 'node:net';

const { MACHINE_ADDRESS: here, MACHINE_HOSTS: hosts } = process.env;
const isHere = (host) => host === undefined || ['0.0.0.0', '::', '127.0.0.1', 'localhost'].includes(host);

dns.promises.lookup = async (name, { all = false } = {}) => {
  const address = isIP(name) ? name : JSON.parse(readFileSync(hosts, 'utf8'))[name];
  if (address === undefined) throw Object.assign(new Error(`getaddrinfo ENOTFOUND ${name}`), { code: 'ENOTFOUND' });
  const found = { address, family: 4 };
  return all ? [found] : found;
};

const { listen } = Server.prototype;
Server.prototype.listen = function (at, ...more) {
  if (typeof at === 'object') return listen.call(this, { ...at, host: isHere(at.host) ? here : at.host }, ...more);
  const [host, ...rest] = typeof more[0] === 'string' ? more : [undefined, ...more];
  return listen.call(this, at, isHere(host) ? here : host, ...rest);
};

const { connect } = Socket.prototype;
Socket.prototype.connect = function (...args) {
  // Node's internal callers pass the normalized arguments as one array.
  const [options] = Array.isArray(args[0]) ? args[0] : args;
  if (typeof options === 'object' && !options.path) {
    if (isHere(options.host)) options.host = here;
    else if (!isIP(options.host)) options.host = JSON.parse(readFileSync(hosts, 'utf8'))[options.host] ?? options.host;
  }
  return connect.apply(this, args);
};

syncBuiltinESMExports();
