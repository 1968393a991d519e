export {
  type FastDecreeWorld,
  type FastPaxosSteps,
  fastDecreeWorld,
  fastLogWorld,
  fastPaxosSpecification,
} from '@synod/fast-paxos/specification';
