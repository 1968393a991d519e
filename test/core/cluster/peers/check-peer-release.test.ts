import { expect, onTestFinished, test, vi } from 'vitest';
import { MissingGroupsProbe } from '../../../../packages/core/src/cluster/carriers/missing-groups-probe.js';
import { FailureDetector } from '../../../../packages/core/src/cluster/failure-detector/failure-detector.js';
import { counters } from '../../../support/counters.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

/** Returns the lines that report an unsupported release, once three members and a client have run for some seconds. */
const reportsOfCluster = (): readonly string[] => {
  const cluster = new VirtualCluster({ parts: [counters] }).startAll().startAll(['client']).run(3000);
  return cluster.log.filter((line) => line.includes('before 0.14'));
};

test('members and clients of this release are not reported', () => {
  expect(reportsOfCluster()).toEqual([]);
});

test('each other member reports a member whose heartbeats name no log format, once', () => {
  const { nodeHeartbeat } = FailureDetector.prototype;
  const spy = vi.spyOn(FailureDetector.prototype, 'nodeHeartbeat').mockImplementation(function (this: FailureDetector, message, from) {
    nodeHeartbeat.call(this, from.node === 'c' ? { ...message, format: undefined } : message, from);
  });
  onTestFinished(() => spy.mockRestore());
  const report = expect.stringContaining('node c runs a release of Synod before 0.14');
  expect(reportsOfCluster()).toEqual([report, report]);
});

test('each member reports a client whose polls name no log format, once', () => {
  const { missingGroupsRequest } = MissingGroupsProbe.prototype;
  const spy = vi.spyOn(MissingGroupsProbe.prototype, 'missingGroupsRequest');
  spy.mockImplementation(function (this: MissingGroupsProbe, message, from) {
    missingGroupsRequest.call(this, { ...message, format: undefined }, from);
  });
  onTestFinished(() => spy.mockRestore());
  const report = expect.stringContaining('node client runs a release of Synod before 0.14');
  expect(reportsOfCluster()).toEqual([report, report, report]);
});
