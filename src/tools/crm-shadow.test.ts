import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import type { ExitCode } from '../core/model/exit-code.ts';
import { tool } from './crm-shadow.ts';
import { executeTool } from './shared/tool.ts';

const folder = mkdtempSync(join(tmpdir(), 'crm-shadow-'));
after(() => rmSync(folder, { recursive: true, force: true }));

const CIB = `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="5" num_updates="1"><configuration>
<crm_config/><nodes/><resources><primitive id="r" class="ocf" provider="pacemaker" type="Dummy"/></resources><constraints/>
</configuration><status/></cib>`;

const cibFile = join(folder, 'cib.xml');
writeFileSync(cibFile, CIB);

async function runTool(
  args: string,
  environment: Readonly<Record<string, string>> = {},
): Promise<{ readonly exit: ExitCode; readonly out: string; readonly err: string }> {
  let out = '';
  let err = '';
  const exit = await executeTool(tool, {
    args: args.split(' ').filter(word => word !== ''),
    environment: { CIB_file: cibFile, CIB_shadow_dir: folder, ...environment },
    writeOutput: text => {
      out += text;
    },
    writeError: text => {
      err += text;
    },
  });
  return { exit, out, err };
}

test('a shadow CIB is created, changed, compared, committed and deleted', async () => {
  const active = { CIB_shadow: 'trial' };
  const file = join(folder, 'shadow.trial');
  const created = await runTool('--batch --create trial');
  assert.equal(created.exit, 'ok');
  assert.match(created.out, /CIB_shadow=trial ; export CIB_shadow/);
  assert.equal((await runTool('--diff', active)).exit, 'ok');

  writeFileSync(file, readFileSync(file, 'utf8').replace('id="r"', 'id="s"'));
  const { exit, out } = await runTool('--diff', active);
  assert.equal(exit, 'error');
  assert.match(out, /-- .*@id='r'.*\n\+\+ .*id="s"/);

  assert.equal((await runTool('--commit trial', active)).exit, 'usage');
  assert.match(readFileSync(cibFile, 'utf8'), /id="r"/);
  assert.equal((await runTool('--commit trial --force', active)).exit, 'ok');
  assert.match(readFileSync(cibFile, 'utf8'), /id="s"/);

  assert.equal((await runTool('--delete trial', active)).exit, 'usage');
  const deleted = await runTool('--delete trial --force', active);
  assert.match(deleted.out, /unset CIB_shadow/);
  assert.equal((await runTool('--display', active)).exit, 'no-such-object');
});

test('an existing shadow CIB is only overwritten with --force', async () => {
  assert.equal((await runTool('-b -e empty -v pacemaker-3.2')).exit, 'ok');
  assert.match(readFileSync(join(folder, 'shadow.empty'), 'utf8'), /validate-with="pacemaker-3.2"/);
  assert.equal((await runTool('-b -c empty')).exit, 'cannot-create');
  assert.equal((await runTool('-b -c empty --force')).exit, 'ok');
});

test('an invalid configuration is not committed, and the message names its errors', async () => {
  writeFileSync(
    join(folder, 'shadow.bad'),
    CIB.replace('<constraints/>', '<constraints><foo/></constraints>'),
  );
  const { exit, err } = await runTool('--commit bad --force');
  assert.equal(exit, 'config');
  assert.match(err, /foo/);
});

test('another shadow CIB can be created while one is active, and --force resets one whose file is missing', async () => {
  assert.equal((await runTool('-b -e second', { CIB_shadow: 'first' })).exit, 'ok');
  assert.equal((await runTool('-b --reset lost')).exit, 'no-such-object');
  assert.equal((await runTool('-b --reset lost --force')).exit, 'ok');
});
