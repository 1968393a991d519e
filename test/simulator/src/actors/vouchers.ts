import type { ActorClass, DurableActor } from '@synod/durable-actors';
import type { Observable } from 'rxjs';
import type { KeyChecker, Redemption } from './key-checker.js';
import { type ActorEnvironment, ObservedActor } from './observed-actor.js';

const MAX_SLOW_TURN_MS = 200;
const MAX_TIMER_MS = 500;

export interface VoucherBook extends DurableActor {
  redeem(key: string): string;
  redeemSlowly(key: string): Observable<string>;
}

/** The target of keyed calls. Each run writes, reads, deletes the actor or throws at random, and has an outcome of its own. */
export const voucherClassOn = (environment: ActorEnvironment, checker: KeyChecker, retentionMs: number): ActorClass<VoucherBook> => {
  const { random } = environment.incarnation;
  return class Vouchers extends ObservedActor {
    protected readonly className = 'Vouchers';
    state = { stamp: '' };

    redeem(key: string): string {
      checker.onSynchronousRun(key, this.turnId);
      const redemption: Redemption = { key, turnId: this.turnId, retentionMs, stamp: environment.newStamp() };
      const action = random.pick(['write', 'write', 'read', 'delete', 'throw']);
      if (action === 'throw') throw new Error(JSON.stringify(redemption));
      if (action === 'delete') this.deleteSelf();
      if (action === 'write') {
        this.state.stamp = redemption.stamp;
        this.after(random.between(0, MAX_TIMER_MS)).settle();
      }
      return JSON.stringify(redemption);
    }

    redeemSlowly(key: string): Observable<string> {
      checker.onRun(key, this.turnId);
      return this.wait(environment, undefined, random.between(1, MAX_SLOW_TURN_MS), () => this.redeem(key));
    }

    settle(): void {
      this.state.stamp = environment.newStamp();
    }
  };
};
