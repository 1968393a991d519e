import type { ActorClass, DurableActor } from '@synod/durable-actors';
import type { Observable } from 'rxjs';
import { type ActorEnvironment, ObservedActor } from './observed-actor.js';

/** The durations of a job. The longest outlasts the default lease. */
const JOB_DURATIONS_MS = [200, 700, 1500, 5000];
/** The durations of an async call. Only a quick one without effects can be answered without a commit. */
const CALL_DURATIONS_MS = [1, 2, 5, 10, 20, 130];

/** An actor that is often deleted and re-created. Each method returns the number of items after its turn. */
export interface ShoppingCart extends DurableActor {
  add(): number;
  addSlowly(operation: string): Observable<number>;
  peek(operation: string): Observable<number>;
  clear(): number;
  /** Starts a job, which runs long after the call has been answered. */
  order(): number;
}

/** Returns the classes of carts and their jobs. The new code has another method and a migration. */
export const cartClassesOn = (environment: ActorEnvironment, isNewCode: boolean): { Cart: ActorClass<ShoppingCart>; Job: ActorClass } => {
  const { random } = environment.incarnation;

  class OldJob extends ObservedActor {
    protected readonly className = 'Job';
    state = { stamp: '' };

    pack(): Observable<string> {
      return this.wait(environment, undefined, random.pick(JOB_DURATIONS_MS), () => (this.state.stamp = environment.newStamp()));
    }
  }

  class NewJob extends OldJob {
    ship(): Observable<string> {
      return this.pack();
    }
  }

  class Cart extends ObservedActor {
    static migrations = isNewCode ? [(state: object) => ({ ...state, currency: 'EUR' })] : [];

    protected readonly className = 'Cart';
    state = { stamp: '', items: 0, ...(isNewCode && { currency: 'EUR' }) };

    add(): number {
      this.state.stamp = environment.newStamp();
      return ++this.state.items;
    }

    addSlowly(operation: string): Observable<number> {
      return this.wait(environment, operation, random.pick(CALL_DURATIONS_MS), () => this.add());
    }

    peek(operation: string): Observable<number> {
      return this.wait(environment, operation, random.pick(CALL_DURATIONS_MS), () => this.state.items);
    }

    clear(): number {
      this.deleteSelf();
      return 0;
    }

    order(): number {
      const key = random.pick(['j', 'k', 'l']);
      if (isNewCode) this.send(NewJob, key).ship();
      else this.send(OldJob, key).pack();
      return this.state.items;
    }
  }

  return { Cart, Job: isNewCode ? NewJob : OldJob };
};
