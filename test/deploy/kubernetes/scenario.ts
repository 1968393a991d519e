import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, test } from 'vitest';
import { checker } from '../../support/checkers.js';
import { removeTree } from '../../support/remove-tree.js';
import { isDeep } from '../../support/tier.js';
import type { ApiClient } from './api-client.js';
import { ControlPlane } from './control-plane.js';
import { imagesIn } from './images.js';
import { Kubelet } from './kubelet.js';
import { storeList } from './list-clients.js';
import { type HelmProgram, Namespace } from './namespace.js';
import { FULL_STOP, type ListClient, WriteLoad } from './write-load.js';

const LOGS = fileURLToPath(new URL('../../../.synod/kubernetes', import.meta.url));
export const PASSWORD = 'first-password';
export const CLUSTER_SECRET = 'the-first-secret-of-the-scenarios-0123';
export const SECRET = { 'cluster-secret': CLUSTER_SECRET, 'redis-password': PASSWORD, 'operator-token': 'first-token' };

/** Installs the chart, and starts a load: by default on the store, with its password. */
type Install = (values: string, options?: { readonly chart?: string; readonly connect?: () => ListClient }) => Promise<WriteLoad>;

/** Defines a test in a namespace of its own, which has the release's secret. */
export type Scenario = (name: string, title: string, body: (k: Namespace, install: Install) => Promise<void>) => void;

/** Runs a control plane for the scenarios of the current file, only in `npm run test:deep`. The logs are in `.synod/kubernetes/TOPIC`. */
export const useControlPlane = (topic: string, helm: HelmProgram = 'helm'): Scenario => {
  const logs = join(LOGS, topic);
  let directory: string;
  let controlPlane: ControlPlane;
  let api: ApiClient;
  let kubelet: Kubelet;

  beforeAll(async () => {
    // Downloads and builds block this process, which will run the kubelet.
    for (const program of [helm, 'kubectl', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler'] as const) checker(program);
    rmSync(logs, { recursive: true, force: true });
    mkdirSync(logs, { recursive: true });
    directory = mkdtempSync(join(tmpdir(), 'synod-kubernetes-'));
    const images = imagesIn(directory);
    controlPlane = new ControlPlane(directory, logs);
    // The pods and the control plane have process groups of their own, so they would outlive an interrupted run.
    for (const signal of ['SIGINT', 'SIGTERM'] as const)
      process.once(signal, () => {
        void stop();
        process.kill(process.pid, signal);
      });
    api = await controlPlane.start();
    kubelet = new Kubelet(api, images, directory, logs);
  });

  const stop = () => Promise.all([kubelet?.close(), controlPlane?.stop()]);

  afterAll(async () => {
    await stop();
    if (directory) await removeTree(directory);
  });

  return (name, title, body) =>
    test.runIf(isDeep)(`${name}: ${title}`, async () => {
      const k = new Namespace(name, api, kubelet, controlPlane.env, helm);
      let load: WriteLoad | undefined;
      const install: Install = async (values, { chart, connect = () => storeList(k, () => PASSWORD) } = {}) => {
        await k.helm(`install synod CHART --set ${values} --wait`, chart);
        load = new WriteLoad(k, connect);
        await load.check('install', FULL_STOP);
        return load;
      };
      try {
        await k.create();
        await k.setSecret('synod', SECRET);
        await body(k, install);
        k.log('PASSED');
      } catch (error) {
        k.log(`FAILED ${error}`);
        throw error;
      } finally {
        await load?.stop();
        await k.close();
      }
    });
};
