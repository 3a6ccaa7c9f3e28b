/**
 * Runs the `console` blocks of the pages that begin with `<!-- examples -->`, and compares their output. The commands work on
 * the CIB file of three nodes, and each transition is executed on paper. After a change of an output, run this file with
 * UPDATE_EXPECTED=1 and read the difference.
 *
 * A comment `<!-- $ COMMAND -->` runs a command that the reader does not see. `fail RESOURCE` there fails its monitor.
 */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { instant } from '../../src/core/base/time.ts';
import { BUILD } from '../../src/core/model/version.ts';
import { applyAssumptions } from '../../src/core/rehearsal/node-loss.ts';
import { settle } from '../../src/core/rehearsal/settle.ts';
import { readClusterStatus } from '../../src/core/status/read-cluster-status.ts';
import { withAttributes } from '../../src/core/xml/element.ts';
import { formatXml } from '../../src/core/xml/format.ts';
import { readXml } from '../../src/planning/planner.ts';
import { startOnPaper } from '../support/clusters/paper-cluster.ts';
import { runTool } from '../support/data/run-tool-on-cib.ts';
import { createBench } from '../support/data/shell-fixture.ts';
import { PAGES, ROOT } from './pages.ts';

const CLUSTER = `node 1: node1
node 2: node2
node 3: node3
primitive power stonith:fence_apc_snmp params ip=192.0.2.9 pcmk_host_list="node1 node2 node3"
property cluster-infrastructure=corosync dc-version="2.1.5 (${BUILD})"`;

const STEP = /^<!-- \$ (.*) -->$|^```console\n([^`]*)^```$/gm;

const maskChanges = (page: string): string =>
  page.replace(/\w{3} \w{3} +\d+ [\d:]{8} \d{4}|--token \w+|\d{4}-\d\d-\d\d [\d:]{8}[^']*/g, 'TIME');

function openCluster(context) {
  const fixture = createBench(context);
  const now = () => instant(Date.now());
  writeFileSync(
    fixture.file,
    formatXml(
      withAttributes(startOnPaper(CLUSTER, now()).cib, {
        'dc-uuid': '1',
        'cib-last-written': 'Mon Jan  5 09:00:00 2026',
      }),
    ),
  );
  const readInput = () => ({ cib: readXml(readFileSync(fixture.file, 'utf8')), now: now() });
  const execute = async ([program, ...words]: readonly string[]): Promise<string> => {
    if (program === 'fail') {
      const failed = applyAssumptions(readClusterStatus(readInput()), { failedResources: words });
      writeFileSync(fixture.file, formatXml(failed).replaceAll('Simulated action result', ''));
      return '';
    }
    if (program === 'crm') {
      const shell = fixture.createShell();
      // The host of the tests need not have the agents.
      shell.session.options.checkFrequency = 'never';
      shell.session.isSingleCommand = true;
      const command = words[0] === '--plan' ? [...words.slice(1), '--plan'] : words;
      assert.ok((await shell.executeWords(command)) && (await shell.leaveAllLevels()), fixture.takeErrors());
      return fixture.takeOutput();
    }
    const { tool } = await import(`../../src/tools/${program.replace('_', '-')}.ts`);
    const { exit, out, err } = await runTool(tool, words, { CIB_file: fixture.file });
    assert.equal(exit, 'ok', err);
    return out;
  };
  return async (line: string): Promise<string> => {
    const output = await execute(
      (line.match(/(?:"[^"]*"|\S)+/g) ?? []).map(word => word.replaceAll('"', '')),
    );
    // On paper, each action takes no time. Without that figure, a plan counts with the timeouts.
    writeFileSync(fixture.file, formatXml(settle(readInput()).status.cib).replaceAll(' exec-time="0"', ''));
    return output.replace(/[ \t]+$/gm, '').replaceAll('\t', ' ');
  };
}

for (const [path, page] of [...PAGES].filter(([, text]) => text.startsWith('<!-- examples -->'))) {
  test(`the examples of ${path} have their output`, async context => {
    const run = openCluster(context);
    const blocks: string[] = [];
    for (const [text, hidden, block] of page.matchAll(STEP)) {
      let transcript = '';
      if (hidden !== undefined) await run(hidden);
      for (const [line, command] of block?.matchAll(/^\$ (.*)\n/gm) ?? [])
        transcript += line + (await run(command));
      blocks.push(hidden === undefined ? `\`\`\`console\n${transcript}\`\`\`` : text);
    }
    const actual = page.replace(STEP, () => blocks.shift());
    if (process.env.UPDATE_EXPECTED) writeFileSync(join(ROOT, path), actual);
    else assert.equal(maskChanges(actual), maskChanges(page));
  });
}
