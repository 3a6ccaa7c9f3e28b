/** A new command, route or refusal fails these tests until the table has it. `table.long.test.ts` runs the cells. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LEVELS, loadLevel, ROOT } from '../../src/crmsh/shell/levels.ts';
import { NODE_VERBS, RESOURCE_VERBS, TICKET_VERBS } from '../../src/planning/base/steps.ts';
import { RULES } from '../../src/planning/risks/finding.ts';
import { FINDERS } from '../../src/planning/risks/harms.ts';
import { API_PATH } from '../../src/web/api/route.ts';
import { ScriptedCluster } from '../support/clusters/scripted-cluster.ts';
import { startServer } from '../support/clusters/simulated-server.ts';
import { GENERAL, NARROW, OLD_SCHEMAS, PROCEDURES, READERS, REQUESTS, SET_UPS } from './columns.ts';
import { HARMS } from './harms.ts';

const COLUMNS = [
  ...Object.keys({ ...GENERAL, ...NARROW, ...PROCEDURES }),
  ...REQUESTS,
  ...OLD_SCHEMAS,
  ...SET_UPS,
];
const VERBS = { resources: RESOURCE_VERBS, nodes: NODE_VERBS, tickets: TICKET_VERBS };

async function listCommands() {
  const names = [];
  for (const level of [ROOT, ...Object.keys(LEVELS)]) {
    const commands = Object.keys((await loadLevel(level)).commands);
    if (READERS.includes(level)) names.push(level);
    else names.push(...commands.map(name => (level === ROOT ? name : `${level} ${name}`)));
  }
  return names;
}

async function listRoutes(context) {
  const { call } = await startServer(context, new ScriptedCluster(1));
  const { paths } = (await call('GET openapi.json')).body;

  return Object.entries(paths).flatMap(([fullPath, methods]) => {
    const path = fullPath.replace(API_PATH, '');
    const verbs = path.endsWith('{verb}') ? VERBS[path.split('/')[1]] : [''];
    return Object.keys(methods)
      .filter(method => method !== 'get')
      .flatMap(method => verbs.map(verb => `${method.toUpperCase()} ${path.replace('{verb}', verb)}`));
  });
}

test('each command and route has a column, or is listed as one that leaves the configuration alone', async context => {
  const names = [...(await listCommands()), ...(await listRoutes(context))];
  assert.deepEqual(names.toSorted(), [...COLUMNS, ...READERS].toSorted());
});

test('each cause of a refusal has a row, whose cells are in columns', () => {
  const refused = Object.keys(RULES).filter(cause => RULES[cause].verdict === 'refused');
  assert.deepEqual(Object.keys(HARMS).toSorted(), [...refused, ...Object.keys(FINDERS)].toSorted());

  const named = Object.values(HARMS).flatMap(({ lines = {}, except = [] }) => [
    ...Object.keys(lines),
    ...except,
  ]);
  assert.deepEqual(
    named.filter(name => ![...COLUMNS, '--token'].includes(name)),
    [],
  );
});
