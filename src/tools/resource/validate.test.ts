import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createTestFolder } from '../../../test/support/hosts/test-folder.ts';
import { formatXml } from '../../core/xml/format.ts';
import { createCib } from '../../playground/example.ts';
import { tool } from '../crm-resource.ts';
import { executeTool } from '../shared/tool.ts';

test('the validation of a clone gets its default numbers of instances', async context => {
  const folder = createTestFolder(context);
  const [provider, file] = [join(folder, 'resource.d/test'), join(folder, 'cib.xml')];
  mkdirSync(provider, { recursive: true });
  const script = '#!/bin/sh\necho "$OCF_RESKEY_CRM_meta_clone_node_max of $OCF_RESKEY_CRM_meta_clone_max"';
  writeFileSync(join(provider, 'Echo'), script, { mode: 0o755 });
  writeFileSync(file, formatXml(createCib('node 1: ash\nnode 2: elm\nprimitive a ocf:test:Echo\nclone c a')));
  const output: string[] = [];
  const write = (text: string): void => void output.push(text);
  const environment = { CIB_file: file, OCF_ROOT: folder, HA_RSCTMP: folder };
  await executeTool(tool, {
    args: ['--validate', '--resource=a'],
    environment,
    writeOutput: write,
    writeError: write,
  });
  assert.match(output.join(''), /^1 of 2$/m);
});
