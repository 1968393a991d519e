import { ballotField as ballot, type Effects, entriesField as entries, fields } from 'synod/core/consensus';
import { type Accept, type Phase2Context, Proposals, replicatedLog } from 'synod/core/multi-paxos';

const { ascii, index, list, message } = fields;

/** An Accept on its way round the ring. */
interface Pass extends Omit<Accept, 'kind'> {
  readonly kind: 'pass';
  /** The acceptors that have not received it yet, in ring order. */
  readonly ring: readonly string[];
}

const pass = message<Pass>('pass', { ballot, first: index, entries, commit: index, truncate: index, ring: list(ascii, 1) });

/** Sends each proposal to one acceptor. Acceptors that have not replied recently, or were skipped, receive it directly. */
class RingPhase2 extends Proposals {
  #alive: ReadonlySet<string> = new Set();
  private readonly term: Phase2Context;

  constructor(term: Phase2Context) {
    super(term);
    this.term = term;
  }

  override beat(now: number, alive: ReadonlySet<string>): void {
    this.#alive = alive;
    super.beat(now, alive);
  }

  override deliver(nodes: readonly string[], accept: Accept): void {
    const [first, ...ring] = nodes.filter((node) => this.#alive.has(node));
    super.deliver(
      nodes.filter((node) => first === undefined || !this.#alive.has(node)),
      accept,
    );
    const effects: Effects<Pass> = this.term.effects as Effects;
    if (first !== undefined) effects.send(this.term.context.address('acceptor', first), { ...accept, kind: 'pass', ring });
  }
}

/**
 * Multi-Paxos in which acceptors forward proposals to each other: the leader sends each command once, however many acceptors there are, so its network
 * is not a bottleneck. Each acceptor replies directly to the leader.
 */
export const ringPaxos = (): ReturnType<typeof replicatedLog> =>
  replicatedLog({
    name: 'ring-paxos/1',
    wire: { acceptor: { pass } },
    phase2: (term) => new RingPhase2(term),
    besides: {
      acceptor: (acceptor, context, effects) => ({
        pass({ ring: [next, ...ring], ...accept }: Pass) {
          const rest: Pass = { ...accept, ring };
          if (next !== undefined) effects.send(context.address('acceptor', next), rest);
          acceptor.accept({ ...accept, kind: 'accept' }, context.address('leader', accept.ballot.node));
        },
      }),
    },
  });
