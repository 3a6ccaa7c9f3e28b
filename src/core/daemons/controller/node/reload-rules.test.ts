import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseReloadRules } from './reload-rules.ts';

const PARAMETERS = `<parameter name="state" unique="1"/><parameter name="plain"/><parameter name="level" reloadable="1"/>`;

function parse({ version = '', actions = '', parameters = PARAMETERS, standard = 'ocf' }) {
  const list = actions.split(' ').map(name => `<action name="${name}"/>`);
  const metadata = `<resource-agent version="1.1">${version && `<version>${version}</version>`}
    <parameters>${parameters}</parameters><actions>${list.join('')}</actions></resource-agent>`;
  return parseReloadRules(metadata, standard);
}

test('an agent of OCF 1.0 applies the parameters that are not unique with reload', () => {
  for (const version of ['1.0', '', '0.9', '1', 'unknown']) {
    const { reload } = parse({ version, actions: 'reload reload-agent' });
    assert.deepEqual(reload, { action: 'reload', restart: ['state'] }, version);
  }
  assert.equal(parse({ version: '1.0', actions: 'reload-agent' }).reload, undefined);
});

test('an agent of OCF 1.1 applies the reloadable parameters with reload-agent', () => {
  for (const version of ['1.1', '\n 1.1\n', '1.10', '2.0']) {
    const { reload } = parse({ version, actions: 'reload reload-agent' });
    assert.deepEqual(reload, { action: 'reload-agent', restart: ['state', 'plain'] }, version);
  }
  assert.equal(parse({ version: '1.1', actions: 'reload' }).reload, undefined);
});

test('a fence device is never reloaded', () => {
  assert.equal(parse({ actions: 'reload', standard: 'stonith' }).reload, undefined);
});

test('the usual names of credentials are private, unless the agent marks any parameter', () => {
  const parameters = '<parameter name="user"/><parameter name="host"/><parameter name="password"/>';
  assert.deepEqual(parse({ parameters }).private, ['user', 'password']);
  assert.deepEqual(parse({ parameters: `${parameters}<parameter name="key" private="1"/>` }).private, [
    'key',
  ]);
});
