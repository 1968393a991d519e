import { fieldPathsOf } from '@synod/core/internal';
import type { RegisteredClass } from '../api/registered-class.js';
import { runIsolated } from '../context/async-context.js';
import type { RuntimeContext } from '../context/runtime-context.js';
import { type ClassRecord, withDeclaration } from '../encoding/class-record.js';
import { maxJsonBytes } from '../encoding/format.js';
import { isPlainObject } from '../encoding/plain-object.js';
import { createForReading } from '../state/committed-state.js';

/** Records the classes of this host's program in the store. */
export class ClassDeclarer {
  readonly #undeclared: Set<RegisteredClass>;

  constructor(private readonly context: RuntimeContext) {
    this.#undeclared = new Set(context.options.classes.values());
  }

  /** Sends the declarations that the local replica lacks, once its log format has them. The next call repeats one that has failed. */
  declare(): void {
    const { replica, store } = this.context;
    if (!replica.usesLogFormat12) return;
    for (const actorClass of this.#undeclared) {
      this.#undeclared.delete(actorClass);
      const recorded = replica.tables.classes.get(actorClass.name);
      const declared = this.#declarationOf(actorClass);
      const conflict = actorClass.describeConflict(recorded);
      if (conflict !== undefined) this.context.logger.error(`this node runs no ${actorClass.name} actors, because that class ${conflict}`);
      if (withDeclaration(recorded, declared) === recorded) continue;
      store.queueOperation({ kind: 'declareClass', declared }, maxJsonBytes(JSON.stringify(declared).length), (result) => {
        if (result !== 'done') this.#undeclared.add(actorClass);
      });
    }
  }

  #declarationOf(actorClass: RegisteredClass): ClassRecord {
    const initial = runIsolated(() => actorClass.getStateField(createForReading(this.context, actorClass, '')));
    const firstFields = fieldPathsOf(initial, isPlainObject).filter(({ length }) => length > 1);
    return { name: actorClass.name, migrations: actorClass.migrationNames, firstFields };
  }
}
