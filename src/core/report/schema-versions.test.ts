import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runScenario } from '../../../test/support/clusters/scheduler-scenario.ts';
import { runToolOnCib } from '../../../test/support/data/run-tool-on-cib.ts';
import { tool } from '../../tools/crm-mon.ts';
import { formatXml } from '../xml/format.ts';
import { parseXml } from '../xml/parse.ts';
import { OUTPUT_SCHEMAS, restrictToSchema } from './schema-versions.ts';

test('for 2.1.5, the options of the cluster have its order, because Performance Co-Pilot reads them as text', async () => {
  const cib = formatXml(runScenario({ running: 'primitive a Dummy' }).status.cib);
  const { root } = parseXml((await runToolOnCib(tool, cib, '--output-as=xml')).out);
  assert.match(
    formatXml(restrictToSchema(root, OUTPUT_SCHEMAS['pacemaker-2.1.5'])),
    /<cluster_options stonith-enabled="true" symmetric-cluster="true" no-quorum-policy="stop" maintenance-mode="false" stop-all-resources="false" stonith-timeout-ms="60000" priority-fencing-delay-ms="0"\/>/,
  );
});
