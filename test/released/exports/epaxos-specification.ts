export {
  type EgalitarianPaxosWorld,
  egalitarianPaxosSpecification,
  egalitarianPaxosWorld,
  type ForgettingState,
  type ForgettingSteps,
  forgettingSpecification,
  forgettingWorld,
  type State,
  type Steps,
} from '@synod/epaxos/specification';
