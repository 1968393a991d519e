import { failedReleaseScenarios } from '../failed-release-scenarios.js';
import { useControlPlane } from '../scenario.js';

failedReleaseScenarios(useControlPlane('failed-releases-helm-3', 'helm3'));
