import { multiPaxos, replicated } from '@synod/core';
import { CollisionRate, fastMode, fastPaxos } from '@synod/fast-paxos';
import { homeSite } from '../../examples/fast-paxos-plugin/dist/index.js';

const counter = (protocol, ...parts) =>
  replicated({ name: 'counter', protocol, initial: { count: 0 }, commands: { add: (value) => ++value.count } }, ...parts);

const openWithoutGain = fastMode((options) => new CollisionRate(options));

export const classic = counter(multiPaxos());
export const home = counter(fastPaxos({ startedAs: 'multiPaxos' }), homeSite(['a', 'b']), openWithoutGain);
