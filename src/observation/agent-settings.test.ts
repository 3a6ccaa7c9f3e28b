import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { test } from 'node:test';
import { describeAgentSettings, formatAgentSettingScript } from './agent-settings.ts';

test('limits and variables of pacemaker.service are named until the executor has them, too', context => {
  const root = mkdtempSync(`${tmpdir()}/drop-ins-`);
  context.after(() => rmSync(root, { recursive: true }));
  const write = (unit, text) => {
    mkdirSync(`${root}/etc/systemd/system/${unit}.service.d`, { recursive: true });
    writeFileSync(`${root}/etc/systemd/system/${unit}.service.d/my store.conf`, `[Service]\n${text}`);
  };
  const check = () => {
    const output = execFileSync('sh', ['-ec', formatAgentSettingScript(root)], { encoding: 'utf8' });
    assert.doesNotMatch(output, /secret/);
    return describeAgentSettings('node1', output.split('\n')).join('\n');
  };
  assert.equal(check(), '');
  write('pacemaker', 'TimeoutStopSec=1h\n#LimitCORE=0\nEnvironment=PCMK_debug=yes\n');
  assert.equal(check(), '');
  write('pacemaker', ' LimitNOFILE = 3000\r\nEnvironment=A=*\nEnvironment=PCMK_debug=yes B=secret');
  assert.match(
    check(),
    /^node1: .* get LimitNOFILE=, Environment= from .*pacemaker.service.d\/my store.conf; /,
  );
  const variables = 'Environment=A=*\nEnvironment=PCMK_debug=yes B=secret\n';
  write('pacemaker-execd', `${variables}LimitNOFILE=300\n`);
  assert.match(check(), /get LimitNOFILE= from/);
  write('pacemaker-execd', `${variables}LimitNOFILE=3000\n`);
  assert.equal(check(), '');
});
