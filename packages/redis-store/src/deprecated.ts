/** The former names of members that a subclass of `KeyValueMachine` can reach. Only `index.ts` imports this file. */

import { aliasMembers } from '@synod/core/storage';
import { BlockedClients } from './store/blocked-clients.js';
import type { Collection } from './store/collections/collection.js';
import { Databases } from './store/databases.js';
import { HashFields } from './store/hash-fields.js';
import { Keyspace } from './store/keyspace.js';
import { KeyspaceStats } from './store/keyspace-stats.js';
import { List } from './store/lists/list.js';
import { PagedString } from './store/paged-string.js';
import { SetMembers } from './store/sets/set-members.js';
import { SortedSet } from './store/sorted-sets/sorted-set.js';
import { Stream } from './store/streams/stream.js';
import { Watches } from './store/watches.js';

declare module './store/blocked-clients.js' {
  interface BlockedClients {
    /** @deprecated */ written: this['wakeKey'];
    /** @deprecated */ named: this['notifyPendingWrite'];
    /** @deprecated */ replaced: this['wakeAll'];
  }
}
aliasMembers(BlockedClients, { written: 'wakeKey', named: 'notifyPendingWrite', replaced: 'wakeAll' });

declare module './store/databases.js' {
  interface Databases {
    /** @deprecated */ enter: this['setSlot'];
    /** @deprecated */ chance: this['nextRandom'];
    /** @deprecated */ tell: this['deliverPublished'];
    /** @deprecated */ tentatively: this['runWithUndo'];
  }
}
aliasMembers(Databases, { enter: 'setSlot', chance: 'nextRandom', tell: 'deliverPublished', tentatively: 'runWithUndo' });

declare module './store/keyspace.js' {
  interface Keyspace {
    /** @deprecated */ held: this['collection'];
    /** @deprecated */ lanes: this['digestHalves'];
  }
}
aliasMembers(Keyspace, { held: 'collection', lanes: 'digestHalves' });

declare module './store/keyspace-stats.js' {
  interface KeyspaceStats {
    /** @deprecated */ lookedFor: this['recordLookup'];
    /** @deprecated */ reading: this['asQuery'];
  }
}
aliasMembers(KeyspaceStats, { lookedFor: 'recordLookup', reading: 'asQuery' });

declare module './store/watches.js' {
  interface Watches {
    /** @deprecated */ changed: this['markChanged'];
    /** @deprecated */ cleared: this['markAllDeleted'];
    /** @deprecated */ lapse: this['removeExpired'];
  }
}
aliasMembers(Watches, { changed: 'markChanged', cleared: 'markAllDeleted', lapse: 'removeExpired' });

declare module './store/collections/collection.js' {
  interface Collection {
    /** @deprecated */ successor?(owner: object): Collection;
  }
}
for (const collection of [HashFields, List, PagedString, SetMembers, SortedSet, Stream])
  aliasMembers<Collection>(collection, { successor: 'mutableCopy' });
