import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isCommandLine } from './command-lines.ts';
import { hasSecret, hideForDisplay, hideInOutput, hideInText, hideValue } from './secrets.ts';

test('the names of command lines, and similar ones that are none', () => {
  const commandLines =
    'close open run_opts run_cmd monitor_cmd additional_parameters parameters setting-archive_command cmdline_options start_opt args monitor_hook runonfail ssh_options sync_script';
  const others = 'options params command_timeout adopt reopen pcmk_host_argument binfile nfs_init_script';
  assert.deepEqual(
    commandLines.split(' ').filter(name => !isCommandLine(name)),
    [],
  );
  assert.deepEqual(others.split(' ').filter(isCommandLine), []);
});

for (const [text, expected] of [
  [String.raw`params close="mysql -ps3c -e \"PAUSE\"" lease=60s`, 'params close=****** lease=60s'],
  ["params run_opts='-e KEY=s3c' args=-ps3c image=a", 'params run_opts=****** args=****** image=a'],
  [
    'added primitive a docker params run_opts="-e KEY=s3c -e…',
    'added primitive a docker params run_opts=******',
  ],
  ['root set lease=5s close=mysql -u a -ps3c for gate', 'root set lease=5s close=****** for gate'],
  [
    'bundle b docker image="a:1" options="-e KEY=s3c" storage storage-mapping options=ro',
    'bundle b docker image="a:1" options=****** storage storage-mapping options=ro',
  ],
  [JSON.stringify([String.raw`gate close="a \n \"s3c\" \\" id=b`]), '["gate close=****** id=b"]'],
  ['<nvpair name="open" value="curl -u a:s3c"/>', '<nvpair name="open" value="******"/>'],
  ['DETAIL:  The failed archive command was: push s3c', 'DETAIL:  The failed archive command was: ******'],
  ['params close="******" open="" run_opts="lrm://" options=ro', undefined],
  ['set close=****** lease=5s for gate', undefined],
  ['open: No such file or directory', undefined],
])
  test(`a display of ${text}`, () => assert.equal(hideForDisplay(text), expected ?? text));

test('the records of apply and of the node check keep a command line', () => {
  assert.equal(hideValue('close', 'pause -ps3c'), 'pause -ps3c');
  assert.equal(hideInText('close="pause -ps3c"'), 'close="pause -ps3c"');
});

test('the output of an agent lacks the command line and its operands, and keeps other words', () => {
  const parameters = Object.entries({ run_opts: "--rm -e 'APP_KEY=s3c' -a s3c", monitor_cmd: '/bin/check' });
  const hide = (output: string) => hideInOutput(output, parameters);
  assert.equal(hide('docker run --rm -e APP_KEY=s3c -a s3c wiki'), 'docker run ****** wiki');
  assert.equal(hide('invalid variable APP_KEY=s3c'), 'invalid variable ******');
  assert.equal(hide('/bin/check: unknown flag --rm'), '/bin/check: unknown flag --rm');
});

test('the history of the shell keeps no command line', () => {
  assert.ok(hasSecret('resource param gate set close "mysql -ps3c"'));
  assert.ok(hasSecret('script run gate resource=db close="mysql -ps3c"'));
  assert.ok(!hasSecret('configure primitive ip IPaddr2 params ip=192.0.2.1'));
});
