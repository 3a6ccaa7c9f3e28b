/** Runs scenarios on several labs side by side. */
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Observation } from '../cluster.ts';
import { performScenario } from '../perform.ts';
import type { Scenario } from '../scenario.ts';
import { listStandIns } from '../stand-ins.ts';
import { changesHosts, findHostKey, LabCluster } from './lab-cluster.ts';
import type { Product } from './products.ts';

interface LabRun {
  readonly scenarios: readonly Scenario[];
  readonly labs: number;
  readonly selectProduct: (folder: string) => Product;
  readonly findLogFolder: (scenario: Scenario) => string;
  readonly report: (scenario: Scenario, result: readonly Observation[] | Error) => void;
}

export async function runOnLabs(run: LabRun): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'twin-product-'));
  chmodSync(folder, 0o755);
  const clusters = new Set<LabCluster>();
  const cleanUp = async () => {
    await Promise.all([...clusters].map(cluster => cluster.remove()));
    rmSync(folder, { recursive: true, force: true });
  };
  const waiting = run.scenarios.toSorted((left, right) =>
    findHostKey(left).localeCompare(findHostKey(right)),
  );
  const interrupt = () => {
    waiting.length = 0;
    void cleanUp().finally(() => process.exit(1));
  };
  process.once('SIGINT', interrupt).once('SIGTERM', interrupt);

  /** Uses one lab for as many of the waiting scenarios as it fits. */
  async function runOnOneLab(product: Product): Promise<void> {
    const cluster = new LabCluster(product, folder);
    clusters.add(cluster);
    for (let scenario = waiting.shift(); scenario !== undefined; scenario = waiting.shift()) {
      try {
        await cluster.prepare(scenario, listStandIns(scenario));
        const observations = await performScenario(scenario, cluster);
        await cluster.saveLogs(run.findLogFolder(scenario));
        run.report(scenario, observations);
      } catch (error) {
        await cluster.saveLogs(run.findLogFolder(scenario));
        run.report(scenario, error as Error);
        break;
      }
      if (changesHosts(scenario) || findHostKey(waiting[0] ?? scenario) !== findHostKey(scenario)) break;
    }
    clusters.delete(cluster);
    await cluster.remove();
  }

  try {
    const product = run.selectProduct(folder);
    const work = async () => {
      while (waiting.length > 0) await runOnOneLab(product);
    };
    await Promise.all(Array.from({ length: run.labs }, work));
  } finally {
    process.off('SIGINT', interrupt).off('SIGTERM', interrupt);
    await cleanUp();
  }
}
