import assert from 'node:assert/strict';
import { test } from 'node:test';
import { element } from '../core/xml/element.ts';
import { tool as crmNode } from './crm-node.ts';
import { tool as crmadmin } from './crmadmin.ts';
import { executeTool } from './shared/tool.ts';

const NODES = [
  element('node', { id: '1', name: 'node10', state: 'member' }),
  element('node', { id: '2', name: 'node9', state: 'member' }),
  element('node', { id: '3', name: '2', state: 'lost' }),
];

async function run(tool, line: string, attributes = {}) {
  const requests = [];
  let out = '';
  const request = async body => {
    requests.push(body);
    return { ok: true, output: element('controller', attributes, NODES) };
  };
  const write = (text: string) => {
    out += text;
  };
  const connection = { request, close() {} };
  await executeTool(tool, {
    args: line.split(' '),
    environment: {},
    connection,
    writeOutput: write,
    writeError: write,
  });
  return { out, lastRequest: requests.at(-1) };
}

test('nodes are listed by name, with numbers in their order', async () => {
  assert.equal((await run(crmNode, '--partition')).out, 'node9 node10 \n');
});

test('a node is removed by its name, or else by its id', async () => {
  assert.equal((await run(crmNode, '--force --remove 1')).lastRequest.node, 'node10');
  assert.equal((await run(crmNode, '--force --remove 2')).lastRequest.node, '2');
});

test('crmadmin shows that pacemakerd is shutting down', async () => {
  assert.equal((await run(crmadmin, '-Pq')).out, 'running\n');
  assert.equal((await run(crmadmin, '-Pq', { 'shutting-down': 'true' })).out, 'shutting_down\n');
});

test('the list of nodes has a form in XML', async () => {
  assert.match((await run(crmNode, '--list --output-as=xml')).out, /<node id="3" name="2" state="lost"/);
});
