/** A simulated cluster one step before a harm, with the shell, the API, and all that they need to take this step. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { sectionOf } from '../../src/core/cib/sections.ts';
import { formatConfigurationVersion } from '../../src/core/cib/version.ts';
import { listChanges } from '../../src/planning/procedures/undo.ts';
import { readCib } from '../../src/sim/steered-cluster.ts';
import { createProcedureBench } from '../support/clusters/procedure-fixture.ts';
import { KEY, startServer } from '../support/clusters/simulated-server.ts';
import { createFakeHosts } from '../support/hosts/fake-hosts.ts';
import { createTestFolder } from '../support/hosts/test-folder.ts';

const NODES = [...'abc'];
const ENTRIES = NODES.map(
  (name, i) => `node {\nname: ${name}\nnodeid: ${i + 1}\nring0_addr: 192.0.2.${i + 1}\n}\n`,
);
const COROSYNC = `totem {\ncluster_name: shop\n}\nnodelist {\n${ENTRIES.join('')}}\n`;

const NO_ANSWER = { status: 255, output: '', errors: 'no answer' };

function rebootWith(cluster, settings) {
  Object.assign(cluster.world.settings, settings);
  for (const node of cluster.world.nodes) node.powerOff();
  for (const node of cluster.world.nodes) node.powerOn();
  cluster.run(60_000);
}

export async function createSite(context, { present, added = '', deleted = [], settings, arrange, rewrite }) {
  const hosts = createFakeHosts(NODES, COROSYNC);
  // Only the backup needs more than corosync.conf. The cluster brings all facts for a refusal.
  let hasSsh = true;
  const bench = createProcedureBench(context, `property cluster-name=shop\n${present}`, {
    runCommand: async command =>
      hasSsh || command.operation?.kind === 'read-file' ? hosts.execute(command, 'a') : NO_ANSWER,
  });
  const { cluster } = bench;
  if (settings) rebootWith(cluster, settings);
  const send = cluster.request.bind(cluster);
  if (rewrite) cluster.request = (node, body, user) => rewrite(body, send(node, body, user));

  const folder = createTestFolder(context);
  const [file, saved, backup] = ['file', 'saved', 'backup'].map(name => join(folder, name));
  const readPresent = () => readCib(cluster.node('a'));

  /** Returns the status and the messages of the first line that fails. `--yes` answers all questions. */
  async function crm(lines) {
    const shell = bench.createShell();
    Object.assign(shell.session.options, { yes: true, checkFrequency: 'on-verify' });
    shell.session.isSingleCommand = true;

    let ok = true;
    for (const line of lines.split('\n')) ok &&= await shell.executeLine(line);
    return { ok, text: bench.takeErrors() };
  }

  async function prepare(line) {
    const { ok, text } = await crm(line);
    assert.ok(ok, `${line}: ${text}`);
  }

  // The objects belong to the file of `apply`.
  await prepare(`export ${file}\napply ${file}`);
  const input = sectionOf(readPresent(), 'configuration');

  // The cluster has once had the harm, as by `cibadmin`. The files, the shadow CIB and the history are from that time.
  cluster.configure(added || deleted.length > 0 ? added : 'property batch-limit=9', deleted);
  await prepare(`export ${file}\nconfigure save ${saved}\ncluster backup ${backup}\ncib new harmful`);
  hasSsh = false;
  cluster.request(cluster.node('a'), { kind: 'cib', operation: 'replace', section: 'configuration', input });
  cluster.run(60_000);
  const change = listChanges(cluster.readEvents('a')).findLast(
    ({ isByAdministrator }) => isByAdministrator,
  ).id;

  arrange?.(cluster);
  const server = await startServer(context, cluster);

  async function request(line) {
    const [, call, text] = /^(\S+ \S+) ?(.*)/s.exec(line);
    const [fileText, savedText] = [file, saved].map(path => readFileSync(path, 'utf8'));
    const body = { '{file}': fileText, '{saved}': savedText, '{json}': { text: savedText } }[text] ?? text;
    const headers = { Authorization: `Bearer ${KEY}`, 'If-Match': formatConfigurationVersion(readPresent()) };

    const reply = await server.call(call, { body, headers });
    const messages = [reply.body, ...(reply.body.problems ?? [])].map(({ message }) => message);
    return { ok: reply.status < 400, text: messages.join('\n') };
  }

  return {
    readConfiguration: bench.readConfiguration,
    run: line => {
      const filled = line.replace('{change}', change);
      if (/^[A-Z]/.test(filled)) return request(filled);
      return crm(filled.replace(/\{(\w+)\}/g, (_, name) => ({ file, saved, backup })[name]));
    },
  };
}
