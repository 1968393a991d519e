import { NO_KEYS, ONE_KEY, type StoreCommand, storeCommandsOf } from '../command-definition.js';
import * as claiming from './claiming.js';
import * as groups from './group-commands.js';
import * as groupReading from './group-reading.js';
import * as info from './info.js';
import { xread } from './reading.js';
import * as streams from './streams.js';

const stream = storeCommandsOf('stream');
const SECOND_KEY = [2, 2, 1] as const;
/** The Redis flags of stream commands that change nothing, but go through the log because they need the replicated clock. */
const READONLY = ['readonly'];

export const STREAM_COMMANDS: readonly StoreCommand[] = [
  stream(180, 'XADD', -5, 'write', ONE_KEY, streams.xadd, 'adds an entry'),
  stream(181, 'XTRIM', -4, 'write', ONE_KEY, streams.xtrim, 'deletes the first entries'),
  stream(182, 'XLEN', 2, 'read', ONE_KEY, streams.xlen, 'counts the entries'),
  stream(183, 'XDEL', -3, 'write', ONE_KEY, streams.xdel, 'deletes entries'),
  stream(184, 'XRANGE', -4, 'read', ONE_KEY, streams.xrange, 'entries from one id to another'),
  stream(185, 'XREVRANGE', -4, 'read', ONE_KEY, streams.xrevrange, 'entries from one id to another, in descending order'),
  stream(186, 'XREAD', -4, 'read', NO_KEYS, xread, 'entries after an id, optionally blocking', ['readonly', 'blocking', 'movablekeys']),
  stream(200, 'XGROUP', -2, 'write', SECOND_KEY, groups.xgroup, 'creates, changes and deletes consumer groups'),
  stream(201, 'XREADGROUP', -7, 'write', NO_KEYS, groupReading.xreadgroup, 'delivers entries to a consumer of a group', [
    ...['write', 'blocking', 'movablekeys'],
  ]),
  stream(202, 'XACK', -4, 'write', ONE_KEY, groupReading.xack, 'acknowledges entries'),
  stream(203, 'XPENDING', -3, 'write', ONE_KEY, info.xpending, 'the unacknowledged entries of a group', READONLY),
  stream(204, 'XCLAIM', -6, 'write', ONE_KEY, claiming.xclaim, 'takes over entries of another consumer'),
  stream(205, 'XAUTOCLAIM', -6, 'write', ONE_KEY, claiming.xautoclaim, 'takes over entries that have been pending for too long'),
  stream(206, 'XINFO', -2, 'write', SECOND_KEY, info.xinfo, 'describes a stream, its groups and consumers', READONLY),
  stream(207, 'XSETID', -3, 'write', ONE_KEY, groups.xsetid, 'sets the last id'),
];
