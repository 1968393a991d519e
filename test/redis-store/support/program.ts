export { ProcessCluster as Workshop } from '../../support/process-cluster.js';
export { BUNDLED, built, builtBench, Program, programCalled } from '../../support/program.js';
