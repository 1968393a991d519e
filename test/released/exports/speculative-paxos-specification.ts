export {
  type SpeculativePaxosWorld,
  type State,
  type Steps,
  speculativePaxosSpecification,
  speculativePaxosWorld,
} from '@synod/speculative-paxos/specification';
