import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Bench, createRunningBench } from '../../../../test/support/clusters/controller-fixture.ts';
import { load } from '../../../../test/support/clusters/paper-cluster.ts';
import { createWrite } from '../../../planning/change.ts';
import { NEW_LIMIT } from '../../cib/access/limit.ts';
import { TRIAL } from '../../cib/call.ts';
import { sectionOf } from '../../cib/sections.ts';
import { formatRole } from '../../crm-language/acl-roles.ts';
import type { ClientReply, ClientRequest } from '../../messages/client.ts';
import { nodeName, resourceId } from '../../model/names.ts';
import { element, type XmlElement } from '../../xml/element.ts';
import { formatXml } from '../../xml/format.ts';
import { parseXml } from '../../xml/parse.ts';
import { routeEffect } from './route.ts';

const PASSWORD = 'only-for-root';
const [node, resource] = [nodeName('b'), resourceId('r')];

const RESOURCES = `primitive r ocf:heartbeat:Dummy params passwd=${PASSWORD}`;
const OPERATOR = `${formatRole('operate', { id: 'operate', description: 'x' })}acl_target olga operate`;

function parse(text: string): XmlElement {
  const parsed = parseXml(text);
  assert.ok(parsed.ok);
  return parsed.root;
}

/** Each account is a member of haclient. */
function send(bench: Bench, user: string, body: ClientRequest, groups = ['haclient']): ClientReply {
  bench.setClientUser('a', user, groups);
  bench.replies.length = 0;
  bench.request('a', body);
  bench.run(1000);
  return bench.replies[0] ?? assert.fail(`no reply to ${JSON.stringify(body)}`);
}

function configure(bench: Bench, text: string): void {
  assert.ok(send(bench, 'root', createWrite(bench.cib(), load(bench.cib(), text)) as ClientRequest).ok);
}

function createBench(text = ''): Bench {
  const { bench } = createRunningBench();
  const input = element('acls', {}, [NEW_LIMIT]);
  assert.ok(
    send(bench, 'root', { kind: 'cib', operation: 'modify', section: 'acls', input, allowCreate: true }).ok,
  );
  configure(bench, `${RESOURCES}\n${text}`);
  return bench;
}

const getResult = (reply: ClientReply): string => (reply.ok ? 'ok' : reply.refusal);
const formatOutput = ({ output }: ClientReply): string => formatXml(output ?? element('nothing'));
const formatResources = (bench: Bench, name: string): string =>
  formatXml(sectionOf(bench.cib(name), 'resources') as XmlElement);

const QUERY: ClientRequest = { kind: 'cib', operation: 'query' };
const STOP: ClientRequest = {
  kind: 'cib',
  operation: 'modify',
  input: parse(
    '<primitive id="r"><meta_attributes id="m"><nvpair id="t" name="target-role" value="Stopped"/></meta_attributes></primitive>',
  ),
};
const setPassword = (value: string): ClientRequest => ({
  kind: 'cib',
  operation: 'modify',
  input: element('nvpair', { id: 'r-instance_attributes-passwd', value }),
});

const POWERS: readonly ClientRequest[] = [
  STOP,
  { kind: 'cib', operation: 'bump' },
  { kind: 'cib', operation: 'delete', xpath: '//nothing' },
  { kind: 'cib', operation: 'query', input: element(TRIAL) },
  { kind: 'attribute', operation: 'update', name: 'terminate', value: 'true', node },
  { kind: 'attribute', operation: 'update', name: 'lsn', value: '9', private: true },
  { kind: 'attribute', operation: 'refresh' },
  { kind: 'controller', operation: 'refresh', resource: resourceId('without-history') },
  { kind: 'controller', operation: 'fail', resource, node },
  { kind: 'controller', operation: 'hint', resource },
  { kind: 'controller', operation: 'remove-node', node: nodeName('remote') },
  { kind: 'controller', operation: 'shut-down', node },
  { kind: 'fencer', operation: 'fence', target: node, action: 'off' },
  { kind: 'fencer', operation: 'confirm', target: node },
  { kind: 'fencer', operation: 'query-device', device: 'power' },
  { kind: 'fencer', operation: 'clear-history' },
  { kind: 'events', operation: 'add-request', text: 'x', details: '', subjects: [] },
  { kind: 'log', resource, node },
  { kind: 'reload', resource, node },
  { kind: 'check', node },
];

test('a limited member gets answers, and each other request is denied with the command that grants more', () => {
  const bench = createBench();
  const before = bench.cib();

  for (const request of POWERS) {
    const reply = send(bench, 'zabbix', request);
    assert.equal(getResult(reply), 'denied', JSON.stringify(request));
    assert.match(reply.ok ? '' : reply.message, /crm configure acl_target zabbix haclient-admin$/);
  }
  assert.equal(bench.cib(), before);

  const queries: readonly ClientRequest[] = [
    QUERY,
    { kind: 'controller', operation: 'members' },
    { kind: 'fencer', operation: 'history' },
    { kind: 'events', operation: 'query' },
    { kind: 'subscribe', topics: ['cib'] },
  ];
  for (const request of queries) assert.equal(getResult(send(bench, 'zabbix', request)), 'ok');
});

for (const [title, text] of [
  ['without a role', ''],
  ['with a role', 'role look read xpath:/cib; acl_target zabbix look'],
] as const)
  test(`the statements in the denial give all rights to an account ${title}`, () => {
    const bench = createBench(text);
    const denial = send(bench, 'zabbix', STOP);
    const commands = (denial.ok ? '' : denial.message).split('crm configure ').slice(1);
    const statements = commands.map(command => command.replace(' && ', ''));

    const deletion = "delete 'acl_target zabbix'";
    assert.equal(statements.includes(deletion), text !== '');
    configure(bench, statements.filter(statement => statement !== deletion).join('\n'));

    assert.ok(send(bench, 'zabbix', STOP).ok);
    assert.match(formatOutput(send(bench, 'zabbix', QUERY)), new RegExp(PASSWORD));
  });

test('the limit spares hacluster and remote nodes, and its deletion frees the members', () => {
  const bench = createBench();
  for (const [user, groups] of [
    ['hacluster', ['haclient']],
    ['remote1', []],
  ] as const) {
    assert.ok(send(bench, user, STOP, [...groups]).ok, user);
    assert.match(formatOutput(send(bench, user, QUERY, [...groups])), new RegExp(PASSWORD));
  }

  assert.ok(send(bench, 'root', { kind: 'cib', operation: 'delete', xpath: '//acl_role' }).ok);
  assert.ok(send(bench, 'zabbix', setPassword('new')).ok);
});

test('with enable-acl, a remote node that may only read gets the secrets, and a member none', () => {
  const bench = createBench(
    'acl_target remote1 haclient-limit; acl_target zabbix haclient-limit; property enable-acl=true',
  );
  assert.match(formatOutput(send(bench, 'remote1', QUERY, [])), new RegExp(PASSWORD));
  assert.match(formatOutput(send(bench, 'zabbix', QUERY)), /name="passwd" value="\*{6}"/);
  assert.equal(getResult(send(bench, 'stranger', QUERY)), 'denied');
});

test('a write that the limit denies reaches no peer, and the peers apply one that a node without the limit has sent', () => {
  const bench = createBench(OPERATOR);
  const senders: string[] = [];
  bench.transmit = message => {
    if (message.to !== 'cib' || message.body.kind !== 'writes') return message;
    senders.push(...message.body.writes.map(({ identity }) => identity.user));
    const identity = { user: 'zabbix', groups: ['haclient'] };
    const writes = message.body.writes.map(write =>
      write.identity.user === 'root' ? { ...write, identity } : write,
    );
    return { ...message, body: { kind: 'writes', writes } };
  };

  assert.equal(getResult(send(bench, 'olga', setPassword('new'))), 'denied');
  assert.deepEqual(senders, []);

  // An earlier release applies this write, so all other nodes must.
  send(bench, 'root', setPassword('new'));
  for (const name of ['b', 'c']) assert.match(formatResources(bench, name), /value="new"/);
});

test('no reply to an operator depends on a password', () => {
  const bench = createBench(OPERATOR);
  assert.ok(send(bench, 'olga', STOP).ok);
  const guess = (password: string): readonly ClientRequest[] => [
    { kind: 'cib', operation: 'query', xpath: `//nvpair[@value='${password}']` },
    { kind: 'cib', operation: 'delete', xpath: `//nvpair[@value='${password}']` },
    { kind: 'cib', operation: 'delete', xpath: `//nvpair[@id='t'][//nvpair[@value='${password}']]` },
    { kind: 'cib', operation: 'delete', input: element('nvpair', { value: password }) },
    setPassword(password),
  ];
  const listResults = (password: string) =>
    guess(password).map(request => getResult(send(bench, 'olga', request)));

  assert.deepEqual(listResults(PASSWORD), listResults('a-wrong-guess'));
  assert.match(formatResources(bench, 'b'), /value="Stopped"/);
});

test('an operator that sends a whole resource back changes its role, and not its password', () => {
  const bench = createBench(OPERATOR);
  assert.ok(send(bench, 'olga', STOP).ok);
  const shown = formatOutput(send(bench, 'olga', { ...QUERY, section: 'resources' }));
  assert.doesNotMatch(shown, new RegExp(PASSWORD));

  const input = parse(shown.replace('Stopped', 'Started'));
  assert.ok(send(bench, 'olga', { kind: 'cib', operation: 'replace', section: 'resources', input }).ok);
  assert.match(formatResources(bench, 'b'), new RegExp(`${PASSWORD}.*Started`));
});

test('a reader gets no secret of a node attribute, by a query or a notification', () => {
  const bench = createBench();
  const attribute = { kind: 'attribute', name: 'ipmi_password' } as const;
  assert.ok(send(bench, 'root', { ...attribute, operation: 'update', value: PASSWORD }).ok);

  assert.match(formatOutput(send(bench, 'root', { ...attribute, operation: 'query' })), new RegExp(PASSWORD));
  for (const request of [{ ...attribute, operation: 'query' } as const, QUERY])
    assert.match(formatOutput(send(bench, 'zabbix', request)), /name="ipmi_password" value="\*{6}"/);

  const body = element('attribute', { name: attribute.name, value: PASSWORD });
  const client = { identity: { user: 'zabbix', groups: ['haclient'] }, topics: ['attributes'] as const };
  const { worldEffects } = routeEffect({ kind: 'publish', topic: 'attributes', body }, 'attributes', {
    clients: new Map([[1, client]]),
  });
  assert.match(JSON.stringify(worldEffects), /"value","\*{6}"/);
});

test('not even root can store the mask', () => {
  const bench = createBench('alert chat /bin/post to "https://chat.example.org/a/key"');
  const before = bench.cib();
  const shown = (section: string) => send(bench, 'zabbix', { ...QUERY, section }).output as XmlElement;
  const writes: readonly ClientRequest[] = [
    setPassword('******'),
    { ...setPassword('user=a,password=******'), force: true } as ClientRequest,
    { kind: 'cib', operation: 'replace', section: 'resources', input: shown('resources') },
    { kind: 'cib', operation: 'replace', section: 'alerts', input: shown('alerts') },
    { kind: 'cib', operation: 'replace', section: 'status', input: shown('status') },
    { kind: 'attribute', operation: 'update', name: 'password', value: '******' },
  ];

  for (const write of writes) {
    const reply = send(bench, 'root', write);
    assert.match(
      reply.ok ? 'accepted' : reply.message,
      /only stands for a hidden secret/,
      JSON.stringify(write),
    );
  }
  assert.equal(bench.cib(), before);
  assert.ok(send(bench, 'root', setPassword('a******z')).ok);
});
