import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { createProcedureBench, SERVICES } from '../../../test/support/clusters/procedure-fixture.ts';
import { startServer } from '../../../test/support/clusters/simulated-server.ts';
import { createBench } from '../../../test/support/data/shell-fixture.ts';
import { applyFile } from '../../client/apply.ts';
import { performCall } from '../../core/cib/perform-call.ts';
import { assumeRestart } from '../../core/cib/restart-request.ts';
import { planApplication } from '../../planning/apply/application.ts';
import { exportFile, mergeFile } from '../../planning/apply/merge-file.ts';
import { applyChange, createWrite, formatText } from '../../planning/change.ts';
import { createCib } from '../../playground/example.ts';

const toLines = (text: string): string => text.replaceAll('; ', '\n');
const A = 'primitive a Dummy';
const ABC = `${A}; primitive b Dummy; primitive c Dummy`;

for (const [title, first, byHand, second, expected] of [
  [
    'deletes its own object, and no other',
    `${A}; primitive b Dummy`,
    'primitive c Dummy',
    A,
    `${A}; primitive c Dummy`,
  ],
  ['deletes its own attribute, and no other', `${A} params x=1`, `${A} params x=1 y=2`, A, `${A} params y=2`],
  ['corrects a changed value', `${A} params x=1`, `${A} params x=2`, `${A} params x=1`, `${A} params x=1`],
  [
    'keeps a stop',
    `${A} meta target-role=Started`,
    `${A} meta target-role=Stopped`,
    `${A} meta target-role=Started`,
    `${A} meta target-role=Stopped`,
  ],
  [
    'keeps a stop when the file drops its role',
    `${A} meta target-role=Started`,
    `${A} meta target-role=Stopped`,
    A,
    `${A} meta target-role=Stopped`,
  ],
  ['ends its own stop', `${A} meta target-role=Stopped`, '', A, A],
  [
    'replaces its own operation',
    `${A} op monitor interval=5s`,
    '',
    `${A} op monitor interval=9s`,
    `${A} op monitor interval=9s`,
  ],
  [
    'keeps a disabled monitor',
    `${A} op monitor interval=5s timeout=1s`,
    `${A} op monitor interval=5s timeout=1s enabled=false`,
    `${A} op monitor interval=5s`,
    `${A} op monitor interval=5s enabled=false`,
  ],
  [
    'reorders a group, and keeps a further member',
    `${ABC}; group g a b`,
    'group g a b c',
    `${ABC}; group g b a`,
    `${ABC}; group g b a c`,
  ],
  [
    'moves a member to another group',
    `${ABC}; group g a`,
    'group g a c',
    `${ABC}; group g a; group h c`,
    `${ABC}; group g a; group h c`,
  ],
  [
    'keeps the options of others',
    `${A}; property batch-limit=3`,
    'property maintenance-mode=true',
    A,
    `${A}; property maintenance-mode=true`,
  ],
  [
    'writes no option to the set of an agent',
    A,
    'property r: a_REPL_INFO=n',
    'property batch-limit=3',
    'property batch-limit=3; property r: a_REPL_INFO=n',
  ],
  [
    'ignores the state in a file',
    A,
    'property r: a_REPL_INFO=new',
    `${A}; property r: a_REPL_INFO=old; location cli-ban-a-on-n a -inf: n`,
    `${A}; property r: a_REPL_INFO=new`,
  ],
  ['deletes no node', `${A}; node 1: n attributes rack=1`, '', A, `${A}; node 1: n`],
  ['deletes the ban of a deleted resource', ABC, 'location cli-ban-b-on-n b -inf: n', A, A],
  [
    'keeps a hidden password',
    `${A} params passwd=p`,
    '',
    `${A} params passwd="******"`,
    `${A} params passwd=p`,
  ],
  [
    'ignores comments and the order of attributes',
    `${A} params x=1 y=2`,
    '',
    `# generated today; ${A} params y=2 x=1`,
    `${A} params x=1 y=2`,
  ],
  [
    'keeps a cibsecret',
    `${A} params passwd=p`,
    `${A} params passwd="lrm://"`,
    `${A} params passwd=q x=1`,
    `${A} params passwd="lrm://" x=1`,
  ],
  [
    'keeps a cibsecret that the file drops',
    `${A} params user=u`,
    `${A} params user="lrm://"`,
    A,
    `${A} params user="lrm://"`,
  ],
  [
    'corrects a changed interval',
    `${A} op monitor interval=5s`,
    `${A} op monitor interval=7s enabled=false`,
    `${A} op monitor interval=5s`,
    `${A} op monitor interval=5s enabled=false`,
  ],
  [
    'corrects an interval that both sides have changed',
    `${A} op monitor interval=5s`,
    `${A} op monitor interval=7s`,
    `${A} op monitor interval=9s`,
    `${A} op monitor interval=9s`,
  ],
  [
    'corrects the interval of a monitor that is new in the file',
    A,
    `${A} op monitor interval=7s`,
    `${A} op monitor interval=5s`,
    `${A} op monitor interval=5s`,
  ],
  [
    'corrects the interval of a monitor that has lost its depth',
    `${A} op monitor interval=60s OCF_CHECK_LEVEL=10`,
    `${A} op monitor interval=7s`,
    `${A} op monitor interval=60s OCF_CHECK_LEVEL=10`,
    `${A} op monitor interval=60s OCF_CHECK_LEVEL=10`,
  ],
  [
    'keeps a further monitor when it changes its own',
    `${A} op monitor interval=5s`,
    `${A} op monitor interval=7s op monitor interval=5s`,
    `${A} op monitor interval=9s`,
    `${A} op monitor interval=7s op monitor interval=9s`,
  ],
  [
    'keeps the monitors for another role and depth',
    `${A} op monitor interval=5s`,
    `${A} op monitor interval=3s role=Promoted op monitor interval=60s OCF_CHECK_LEVEL=10 op monitor interval=7s`,
    `${A} op monitor interval=5s`,
    `${A} op monitor interval=3s role=Promoted op monitor interval=60s OCF_CHECK_LEVEL=10 op monitor interval=5s`,
  ],
  ['records an id with two dashes', `${A}; primitive b---c Dummy`, '', A, A],
  [
    'follows a shared set',
    `${A} params $id=s x=1; primitive b Dummy params $id-ref=s`,
    '',
    `${A} params $id=s x=2; primitive b Dummy params $id-ref=s`,
    `${A} params $id=s x=2; primitive b Dummy params $id-ref=s`,
  ],
])
  test(`apply ${title}`, () => {
    const apply = (cib, text) => {
      const merged = mergeFile(cib, { text: toLines(text) });
      assert.deepEqual(merged.problems, []);
      return merged.cib;
    };
    const cib = apply(applyChange(apply(createCib(''), first), { update: toLines(byHand) }, 0).cib, second);
    assert.equal(formatText(cib), formatText(createCib(toLines(expected))));
    assert.equal(apply(cib, second), cib);
    assert.equal(formatText(apply(cib, exportFile(cib))), formatText(cib));
  });

function openCluster(context) {
  const fixture = createProcedureBench(context, SERVICES);
  const file = `${createBench(context).file}.crm`;
  const apply = async (text: string, options = '') => {
    writeFileSync(file, toLines(text));
    const result = await fixture.crm(`apply ${file} ${options}`);
    fixture.cluster.run(20_000);
    return result;
  };
  return { ...fixture, apply };
}

const SHOP = 'primitive front ocf:pacemaker:Dummy; primitive back ocf:pacemaker:Dummy; group shop back front';

test('the exit status of a check, and "changed", follow the difference', async context => {
  const { apply, crm, readConfiguration } = openCluster(context);
  const before = readConfiguration();
  const { output: exported } = await crm('export');
  assert.equal(JSON.parse((await apply(exported, '--json')).output).changed, false);
  const check = await apply(exported + SHOP, '--check --json');
  assert.deepEqual([check.status, readConfiguration()], [2, before]);
  assert.deepEqual(JSON.parse((await apply(exported + SHOP, '--json')).output), JSON.parse(check.output));
  await crm('node standby c');
  const repeated = await apply(exported + SHOP, '--check');
  assert.equal(repeated.status, 0);
  assert.match(repeated.output, /and kept:\n.*master-store of a\n.*standby=on of c\n/s);
});

test('a wrong file changes nothing, and its error names the place', async context => {
  const { apply, crm, readConfiguration } = openCluster(context);
  await apply(`${SHOP}; primitive solo ocf:pacemaker:Dummy`);
  await crm('configure location by-hand shop 5: a');
  await crm('resource unmanage solo');
  const before = readConfiguration();
  for (const [text, error] of [
    ['# nothing', /has no statement/],
    [`${SHOP}; primitve x Dummy`, /crm:4: "primitve"/],
    [`${SHOP}; node ghost`, /crm:4: "ghost": the cluster has no such node/],
    [`${SHOP}; primitive x Dummy params passwd="******"`, /crm:4: "passwd": the value is hidden/],
    [`${SHOP}; monitor web 7s`, /must define this primitive/],
    [`${SHOP}; group loop loop`, /contains itself/],
    [A, /by-hand: it refers to shop/],
    [SHOP, /solo: .* unmanaged/],
  ])
    for (const options of ['--check', '--allow interruption']) {
      const { status, errors } = await apply(text, options);
      assert.match(errors, error);
      assert.deepEqual([status, readConfiguration()], [1, before]);
    }
});

test('a risk needs its own kind, and the member behind a deleted one continues', async context => {
  const { apply, cluster, readConfiguration } = openCluster(context);
  await apply(SHOP);
  const text = 'primitive front ocf:pacemaker:Dummy; group shop front';
  cluster.runs.length = 0;
  const refusal = await apply(text, '--allow protection');
  assert.equal(refusal.status, 1);
  assert.match(refusal.errors, /applied: this stops back.*--allow interruption/);
  const listActions = () => cluster.runs.map(({ action, service }) => `${action} ${service}`);
  assert.deepEqual(listActions(), []);
  assert.equal((await apply(text, '--allow interruption')).status, 0);
  assert.deepEqual(listActions(), ['stop back']);
  assert.doesNotMatch(readConfiguration(), /back|Stopped/);
});

test('a note that an agent writes during an application stays', async () => {
  let cib = createCib('node 1: n');
  const send = write => {
    const outcome = performCall(cib, write, { validate: () => [] });
    cib = outcome.cib ?? cib;
    return outcome;
  };
  const concurrent = [
    createWrite(cib, applyChange(cib, { update: 'node 1: n attributes master-a=5' }, 0).cib),
  ];
  const request = async write =>
    write.kind === 'cib' ? [...concurrent.splice(0), write].map(send).at(-1) : { ok: true };
  const client = { readInput: async () => ({ cib, now: 0 }), request, isInterrupted: () => false };
  const prepare = async input => ({
    ...planApplication(input, { text: 'node n attributes rack=1' }),
    inspect: async () => [],
  });
  assert.equal((await applyFile(client, { prepare, allowed: [], isCheck: false })).changed, true);
  assert.match(formatText(cib), /master-a=5 rack=1/);
});

const PAIR = `node ash; node elm; primitive power stonith:fence_apc params pcmk_host_list="ash elm" passwd="******"
primitive store ocf:pacemaker:Stateful; clone db store meta promotable=true; ${A}; colocation c inf: a db:Promoted
primitive gateway ocf:pacemaker:ping params host_list=g; clone gateways gateway
location connected a rule -inf: not_defined pingd or pingd lte 0; rsc_ticket t east: a`;
const OLD_PAIR = PAIR.replace('Promoted', 'Master');

test('without a cluster, the exit status shows whether the services of a file survive each node', async context => {
  const { createShell, takeOutput, takeErrors } = createBench(context, {
    connect: () => assert.fail('connected'),
  });
  for (const [text, ok, expected] of [
    [PAIR, true, /^without ash: all run\nwithout elm: all run\n/],
    [`${PAIR}; location l a -inf: elm`, true, /without ash: a down\n.*pinned there.*: a/],
    [`${PAIR}; location l a rule -inf: store-status ne PRI`, true, /without ash: all run/],
    [`${PAIR}; location l a rule -inf: defined #uname`, false, /without ash: a down/],
    [`${PAIR}; primitive b Dummy; colocation apart -inf: b a`, false, /without ash: b down/],
    [`${PAIR}; location l db role=Promoted -inf: elm`, true, /without ash: a, the primary of db down/],
    [PAIR.replace('"ash elm"', 'elm'), false, /ash cannot be fenced/],
    [`${PAIR}; order o Mandatory: a ghost`, false, /ERROR: .*ghost/],
    [OLD_PAIR.replace('node ash', 'node ash:normal'), true, /all run.*schema pacemaker-2.10/s],
    [
      `${OLD_PAIR}; xml <acl_user id="u"><read id="r" xpath="/cib"/></acl_user>`,
      true,
      /schema pacemaker-1.3/,
    ],
    [A, false, /too few nodes/],
  ]) {
    const shell = createShell(toLines(text));
    shell.session.options.checkFrequency = 'never';
    const result = await shell.executeLine('apply --offline -');
    assert.match(takeOutput() + takeErrors(), expected);
    assert.equal(result, ok);
  }
});

test('the sweep of a CIB file without a status fails if a service does not survive', async context => {
  const { crm, createShell, takeOutput, file } = createBench(context);
  assert.ok(
    await createShell(
      toLines(
        `node ash; node elm; ${A}; primitive b Dummy; colocation c -inf: a b; property stonith-enabled=false`,
      ),
    ).executeLine('apply -'),
  );
  const before = readFileSync(file, 'utf8');
  assert.ok(!(await crm('sweep')));
  assert.match(takeOutput(), /without ash: a down/);
  assert.equal(readFileSync(file, 'utf8'), before);
});

test('the API exports, checks, refuses and applies', async context => {
  const { call, settle } = await startServer(context);
  const { body: token } = await call('POST tokens', {
    body: { name: 'ci', role: 'view', expires: '2100-01-01T00:00:00Z' },
  });
  const { body: exported } = await call('GET export');
  assert.doesNotMatch(exported, /token-ci/);
  const { body: writer } = await call('POST tokens', {
    body: { name: 'git', role: 'configure', expires: '2100-01-01T00:00:00Z' },
  });
  const larger = { headers: { Authorization: `Bearer ${writer.secret}` }, body: exported + toLines(SHOP) };
  const asReader = { ...larger, headers: { Authorization: `Bearer ${token.secret}` } };
  assert.equal((await call('POST apply?plan', asReader)).body.changed, true);
  assert.equal((await call('POST apply', asReader)).status, 403);
  assert.equal((await call('POST apply?token=old', larger)).body.code, 'plan-differs');
  for (const changed of [true, false]) assert.equal((await call('POST apply', larger)).body.changed, changed);
  await settle();
  assert.equal((await call('POST apply', { body: exported })).body.code, 'risk');
  assert.equal((await call('POST apply?allow=interruption', { body: exported })).body.changed, true);
  assert.equal((await call('GET export')).body, exported);
});

test('an undo also stops a group in its order before it deletes it', async context => {
  const { apply, crm, cluster } = openCluster(context);
  await apply(SHOP);
  cluster.runs.length = 0;
  assert.equal((await crm('configure undo')).status, 0);
  assert.deepEqual(
    cluster.runs.map(({ action, service }) => `${action} ${service}`),
    ['stop front', 'stop back'],
  );
});

test('a commit by the API has stopped a resource when it deletes it', async context => {
  const { call } = await startServer(context);
  assert.equal((await call('POST resources/res-Mail/delete')).status, 200);
  assert.doesNotMatch(JSON.stringify((await call('GET status')).body.resources), /res-Mail/);
});

test('a meta attribute that is applied during a restart gets a set of its own', () => {
  const { cib } = mergeFile(assumeRestart(createCib(A), { resource: 'a' }), { text: `${A} meta priority=3` });
  assert.match(formatText(cib), /meta target-role=stopped \\\n\tmeta priority=3/);
});

test('the record outlasts a load of the saved configuration', async context => {
  const { crm, createShell, file, takeErrors } = createBench(context);
  assert.ok(await createShell(toLines(ABC)).executeLine('apply -'));
  for (const format of [[], ['xml']]) {
    assert.ok(await crm('configure', 'save', ...format, `${file}.saved`));
    assert.ok(await crm('configure', 'load', ...format, 'replace', `${file}.saved`), takeErrors());
  }
  assert.ok(await createShell(A).executeLine('apply -'));
  assert.deepEqual(readFileSync(file, 'utf8').match(/<primitive|<!--/g), ['<primitive', '<!--']);
});

const merge = (cib, text) => mergeFile(cib, { text: toLines(text) });

test('apply keeps a fencing level of others, and lists the kept and the ignored settings', () => {
  const file = 'primitive p stonith:fence_apc; fencing_topology n1: p';
  const others =
    'primitive p stonith:fence_apc; fencing_topology n1: p n2: p; node 1: n1 attributes rack=1; primitive b Dummy; property dc-version=1';
  const { cib, kept, ignored } = merge(createCib(toLines(others)), `${file}; property r: b_REPL_INFO=n1`);
  assert.match(formatText(cib), /n2: p/);
  for (const name of ['rack of n1', 'primitive b']) assert.ok(kept.includes(name), kept.join());
  assert.doesNotMatch(kept.join(), /dc-version/);
  assert.match(ignored.join(), /b_REPL_INFO/);
});

test('a file that drops a resource to which another object refers changes nothing', () => {
  const before = applyChange(merge(createCib(''), ABC).cib, { update: 'order o Mandatory: a b' }, 0).cib;
  const { cib, problems } = merge(before, A);
  assert.match(problems[0].message, /it refers to b/);
  assert.equal(cib, before);
});

test('an export has an unknown property only if it is among the options of the cluster', () => {
  const text = exportFile(createCib('property site=east\nproperty notes: last=n1'));
  assert.match(text, /site=east/);
  assert.doesNotMatch(text, /last=/);
});

test('a file beyond a limit is refused with its line', () => {
  for (const [parameters, limit] of [
    [`x=${'y'.repeat(9e6)}`, /4194304 characters/],
    ['x=y '.repeat(2e5), /200000 words/],
  ]) {
    const [problem] = merge(createCib(''), `node n; ${A} params ${parameters}; node m`).problems;
    assert.equal(problem.line, 2);
    assert.match(problem.message, limit);
  }
  assert.equal(merge(createCib(''), 'node n; '.repeat(15_001)).problems[0].line, 15_001);
});

test('a plan names the changed secrets and an ignored one, without their values', async context => {
  const { createShell, takeOutput, takeErrors } = createBench(context);
  const apply = async (parameters: string): Promise<string> => {
    assert.ok(await createShell(`${A} params token=same ${parameters}`).executeLine('apply -'));
    return takeOutput() + takeErrors();
  };
  assert.doesNotMatch(await apply('passwd=hunter1 url="ftp://me:hunter1@host" psk="lrm://"'), /secret/);
  const output = await apply('passwd=hunter2 url="ftp://me:hunter2@host" psk=hunter3');
  assert.match(output, /\+ \t# changed secret: passwd, url\n/);
  assert.match(output, /ignored: params psk of a \(cibsecret/);
  assert.doesNotMatch(output, /hunter/);
});

test('a new name for a running resource needs only the permission to interrupt it', async context => {
  const { apply } = openCluster(context);
  await apply(SHOP);
  const { status, errors } = await apply(SHOP.replaceAll('back', 'rear'), '--allow interruption');
  assert.equal(status, 0, errors);
});
