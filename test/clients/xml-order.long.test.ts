/** Some clients, such as Performance Co-Pilot, read the XML of the tools as text. So its attributes have the order of Debian's Pacemaker. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { OUTPUT_SCHEMAS } from '../../src/core/report/schema-versions.ts';
import { withAttribute } from '../../src/core/xml/element.ts';
import { formatXml } from '../../src/core/xml/format.ts';
import { findOutputSchema } from '../../src/tools/shared/output-schema.ts';
import { runScenario } from '../support/clusters/scheduler-scenario.ts';
import { runTool } from '../support/data/run-tool-on-cib.ts';
import { createTestFolder } from '../support/hosts/test-folder.ts';

const version = spawnSync('/usr/sbin/crm_mon', ['--version'], { encoding: 'utf8' }).stdout ?? '';
const isInstalled =
  version.startsWith('Pacemaker 2.1.5\n') && findOutputSchema({}) === OUTPUT_SCHEMAS['pacemaker-2.1.5'];

const SCENARIO = {
  running: `node 1: n1 attributes rack=1 utilization cpu=4; primitive ip Dummy utilization cpu=1;
    primitive web Dummy op monitor interval=10s; group site ip web; primitive db ocf:pacemaker:Stateful;
    clone dbs db meta promotable=true; primitive off Dummy meta target-role=Stopped; colocation near 5: site dbs;
    location not-n2 site -inf: n2; location hours off rule $id=late 5: date gt 2020-01-01; rsc_ticket needs T: off`,
  tickets: ['T'],
  event: { operations: ['web_monitor_10000@n1=7'] },
};

const CALLS = [
  'crm_mon --include=all --inactive',
  'crm_mon --group-by-node',
  'crm_simulate --live-check --run --show-scores --show-utilization --show-attrs --show-failcounts',
  'crm_resource --list',
  'crm_resource --list-all-operations',
  'crm_resource --locate -r site',
  'crm_resource --stack -r site',
  'crm_resource --digests -r web -N n1',
  'crm_attribute -N n1 -n rack --query',
  'crm_rule --check --rule late',
  'crmadmin --nodes',
];

/** The different start tags, without their values. */
const listTags = (xml: string): ReadonlySet<string> =>
  new Set(xml.replace(/="[^"]*"/g, '').match(/(?<=<)\w[^>]*?(?=\/?>)/g));

for (const call of CALLS)
  test(`${call} has the attributes of 2.1.5, in their order`, {
    skip: !isInstalled && 'Pacemaker 2.1.5 is not installed (Debian 12: package pacemaker-cli-utils)',
  }, async context => {
    const environment = { CIB_file: join(createTestFolder(context), 'cib.xml') };
    const cib = withAttribute(runScenario(SCENARIO).status.cib, 'validate-with', 'pacemaker-3.9');
    const xml = formatXml(withAttribute(cib, 'crm_feature_set', '3.16.2'));
    const [name, ...args] = [...call.split(' '), '--output-as=xml'];
    writeFileSync(environment.CIB_file, xml);
    const debian = spawnSync(`/usr/sbin/${name}`, args, { env: environment, encoding: 'utf8' });
    assert.equal(debian.status, 0, debian.stdout + debian.stderr);
    writeFileSync(environment.CIB_file, xml);
    const { tool } = await import(`../../src/tools/${name.replace('_', '-')}.ts`);
    assert.deepEqual(listTags((await runTool(tool, args, environment)).out), listTags(debian.stdout));
  });
