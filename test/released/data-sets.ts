import { actorData } from './actor-data.js';
import { CONFIRMED_DATA } from './confirmed-data.js';
import type { DataSet } from './data-set.js';
import { draftedData } from './drafted-data.js';
import { LEARNED_DATA } from './learned-data.js';
import { namedWritesData } from './named-writes-data.js';
import { protocolData } from './protocol-data.js';
import { repairData } from './repair-data.js';
import { SQLITE_DATA } from './sqlite-data.js';
import { SWITCH_DATA } from './switch-data.js';

/** The data sets, by the names of their archives. */
export const DATA_SETS: Readonly<Record<string, DataSet>> = {
  file: protocolData('file'),
  level: protocolData('level'),
  driver: protocolData('driver'),
  sqlite: SQLITE_DATA,
  'named-writes': namedWritesData({ isEncrypted: false }),
  'named-writes-encrypted': namedWritesData({ isEncrypted: true }),
  actors: actorData(),
  'actors-on-disk': actorData({ onDisk: true }),
  repaired: repairData({ isEncrypted: false }),
  'repaired-encrypted': repairData({ isEncrypted: true }),
  switched: SWITCH_DATA,
  learned: LEARNED_DATA,
  confirmed: CONFIRMED_DATA,
  drafted: draftedData({ isEncrypted: false }),
  'drafted-encrypted': draftedData({ isEncrypted: true }),
};
