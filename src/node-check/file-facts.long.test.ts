/** The spare node is compared with the active one. Both have the files of `setup`, and then the spare drifts. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withCheck } from '../../test/support/clusters/checked-nodes.ts';
import {
  createCluster,
  MOUNT,
  NONE,
  OPTIONS,
  SPARE,
  testFindings,
  UNIT,
} from '../../test/support/hosts/checked-spare.ts';
import { checkNode } from './check-node.ts';

const FILES = `mkdir -p srv/shop etc/shop/conf.d etc/haproxy var/lib/shop; ln -s a etc/shop/current
for file in srv/shop/main.py srv/shop/run.log etc/shop/a etc/shop/conf.d/b etc/haproxy/haproxy.cfg var/lib/shop/app.jar; do echo 1 >$file; done`;
const IN_FOLDER = `${FILES}; unit WorkingDirectory=/srv/shop`;
const PROXY = `${FILES}; script haproxy 'shift; for word; do [ $word = -f ] || [ -e $word ] || { echo ALERT no /etc/x; exit 1; }; done'
starts '@/haproxy -f $CONFIG -f \${MORE} $OPTIONS'; unit Environment=MORE=/etc/shop/conf.d EnvironmentFiles=@/env; echo CONFIG=/etc/haproxy/haproxy.cfg >env`;
const declare = paths => `${UNIT} meta same-files="${paths}"`;
const warning = path => new RegExp(`^WARNING: node2: ${path} is missing, which shop has on node1\\n$`);

testFindings(
  [
    ['equal hosts', declare('/etc/shop'), `${IN_FOLDER}; starts '/bin/sh main.py serve'`, ':', NONE],
    [
      'a script in the working folder',
      UNIT,
      `${IN_FOLDER}; starts '/bin/sh main.py'`,
      'rm srv/shop/main.py',
      warning('/srv/shop/main.py'),
    ],
    [
      'the value of an option',
      UNIT,
      `${IN_FOLDER}; starts '/bin/sh --app=./main.py'`,
      'rm srv/shop/main.py',
      warning('/srv/shop/main.py'),
    ],
    [
      'an archive in /var/lib',
      UNIT,
      `${FILES}; starts '/bin/sh -jar /var/lib/shop/app.jar'`,
      'rm var/lib/shop/*',
      warning('/var/lib/shop/app.jar'),
    ],
    [
      'a word from a variable',
      UNIT,
      `${FILES}; starts '/bin/sh $ARGS'; unit 'Environment="ARGS=-u /srv/shop/main.py"'`,
      'rm srv/shop/main.py',
      warning('/srv/shop/main.py'),
    ],
    ['a log in the command', UNIT, `${IN_FOLDER}; starts '/bin/sh run.log'`, 'rm srv/shop/run.log', NONE],
    ['a path in a script', UNIT, `${FILES}; starts '/bin/sh -c "cat /etc/shop/a"'`, 'rm etc/shop/a', NONE],
    [
      'a file that only the spare has',
      UNIT,
      `${IN_FOLDER}; starts '/bin/sh new'`,
      'touch srv/shop/new',
      NONE,
    ],
    [
      'a file in /etc that a variable names',
      UNIT,
      `${FILES}; echo CERT=/etc/shop/a >env; unit EnvironmentFiles=@/env`,
      'rm etc/shop/a',
      warning('/etc/shop/a'),
    ],
    [
      'only a note for such a file elsewhere',
      UNIT,
      `${FILES}; unit Environment=APP=/srv/shop/main.py`,
      'rm srv/shop/main.py',
      /^INFO: .*main.py is missing.*\n$/,
    ],
    [
      'only a note for optional variables',
      UNIT,
      `${FILES}; unit EnvironmentFiles=-/etc/shop/a`,
      'rm etc/shop/a',
      /^INFO: .*a is missing.*\n$/,
    ],
    [
      'the file of a condition',
      UNIT,
      `${FILES}; unit Conditions=ConditionPathExists=/etc/shop/a`,
      'rm etc/shop/a',
      warning('/etc/shop/a'),
    ],
    [
      'one of two alternatives',
      UNIT,
      `${FILES}; unit 'Conditions=ConditionPathExists=|/etc/shop/a'`,
      'rm etc/shop/a',
      NONE,
    ],
    [
      'a file that forbids the start',
      UNIT,
      `${FILES}; unit 'Conditions=ConditionPathExists=!/etc/shop/off'`,
      'touch etc/shop/off',
      /because \/etc\/shop\/off forbids its start/,
    ],
    [
      'another content',
      UNIT,
      `${FILES}; starts '/bin/sh /etc/shop/a'`,
      'echo 2 >etc/shop/a',
      /^INFO: node2: \/etc\/shop\/a differs from the file that shop has on node1\n$/,
    ],
    [
      'another mode',
      UNIT,
      `${FILES}; chmod 644 etc/shop/a; starts '/bin/sh /etc/shop/a'`,
      'chmod 600 etc/shop/a',
      /^INFO: .*a has the mode and owner 600 .*, and 644 .* on node1\n$/,
    ],
    [
      'a declared file',
      declare('/etc/shop/a /srv/shop/run.log'),
      FILES,
      'rm srv/shop/run.log',
      warning('/srv/shop/run.log'),
    ],
    ['a declared folder', declare('/srv/shop/'), FILES, 'rm -r srv/shop', warning('/srv/shop')],
    [
      'the entries of a declared folder',
      declare('/etc/shop'),
      FILES,
      "cd etc/shop; echo 2 >conf.d/b; ln -sf b current; touch 'new one'; chmod 700 a",
      /^INFO: node2: \/etc\/shop differs from the folder .* on node1, in a, conf.d\/b, current, new one\n$/,
    ],
    [
      'a file that is missing in a declared folder, beside further ones',
      declare('/etc/shop'),
      FILES,
      'cd etc/shop; rm conf.d/b; touch one two',
      /^WARNING: node2: \/etc\/shop lacks files that shop has there on node1: conf.d\/b\n$/,
    ],
    [
      'the target of a link in a folder',
      declare('/etc/shop'),
      `${FILES}; ln -s ../../srv/shop etc/shop/app`,
      'rm srv/shop/*',
      NONE,
    ],
    [
      'storage in a folder',
      `${declare('/etc/shop')}\n${MOUNT.replace('@/data', '/etc/shop/conf.d')} device=tmpfs`,
      FILES,
      'rm etc/shop/conf.d/b',
      NONE,
    ],
    [
      'a declared path on storage',
      `${declare('/srv/shop/a')}\n${MOUNT.replace('@/data', '/srv/shop')} device=tmpfs`,
      FILES,
      ':',
      /^INFO: node2: for shop, \/srv\/shop\/a is not compared/,
    ],
    [
      'a folder beyond the limit',
      declare('/etc/shop'),
      `${FILES}; (cd etc/shop; touch $(seq 1000))`,
      ':',
      /^INFO: .*it has more than 1000\n$/,
    ],
    [
      'the folder of a server',
      UNIT,
      PROXY,
      'touch etc/haproxy/shop.pem',
      /^INFO: node2: \/etc\/haproxy differs .*, in shop.pem\n$/,
    ],
    [
      'a failed test with variables in the command',
      UNIT,
      PROXY,
      'rm -r etc/shop/conf.d',
      /because "haproxy -c" fails at \/etc\/x/,
    ],
    [
      'a skipped test',
      UNIT,
      `${PROXY}; unit DynamicUser=yes`,
      ':',
      /^INFO: node2: for shop, "haproxy -c" was skipped, because its unit does not run as root\n$/,
    ],
  ].map(([title, configuration, setup, drift, expected]) => [
    title,
    configuration,
    setup,
    expected,
    { drift },
  ]),
);

test(
  'a word or a value that is no path, and the files of a folder, are not stored',
  OPTIONS,
  async context => {
    const setup = `${IN_FOLDER}; starts '/bin/sh hunter2 --token /hunter2/x'; unit Environment=KEY=/hunter2/y`;
    const stored = await createCluster(context, declare('/etc/shop'), setup, { drift: ':' }).store();
    assert.match(stored, /'mark'/);
    assert.doesNotMatch(stored, /hunter2|conf\.d/);
  },
);

test('the test of a server gets no key', OPTIONS, async context => {
  const setup = `${PROXY}; echo random >authkey; script haproxy 'env >@/seen'`;
  const { check, run } = createCluster(context, UNIT, setup);
  await check();
  assert.match(run('cat seen').stdout, /PATH=/);
  assert.doesNotMatch(run('cat seen').stdout, /[0-9a-f]{64}/);
});

const WITH_FILE = `${FILES}; starts '/bin/sh /etc/shop/a'`;
const findFile = ({ services }) => services[0].facts.find(({ name }) => name === '/etc/shop/a');

test('a digest needs a key, and depends on it and on the content', OPTIONS, async context => {
  const { run, session, status, hosts } = createCluster(context, UNIT, WITH_FILE);
  const digest = async key =>
    findFile((await checkNode(session, { status, node: status.nodes[1], host: SPARE, key })).check).content;
  assert.equal(await digest(undefined), undefined);
  assert.notEqual(await digest('first-key'), await digest('second-key'));
  assert.doesNotMatch(hosts.commands.join(), /first-key/);
  run('echo random >authkey');
  const regular = await digest(undefined);
  assert.equal(await digest('first-key'), regular);
  run('echo 2 >etc/shop/a');
  assert.notEqual(await digest(undefined), regular);
});

test('without a key, a missing word counts once the active node has stored it', OPTIONS, async context => {
  const { session, status } = createCluster(context, UNIT, `${IN_FOLDER}; starts '/bin/sh other.py'`);
  const listMissing = async known => {
    const { check } = await checkNode(session, { status: known, node: known.nodes[1], host: SPARE });
    return check.services[0].facts.flatMap(({ name, value }) => (value === 'missing' ? name : []));
  };
  const facts = [{ kind: 'file', name: '/srv/shop/other.py', value: '' }];
  assert.deepEqual(await listMissing(status), []);
  assert.deepEqual(await listMissing(withCheck(status, 'node1', { services: [{ id: 'shop', facts }] })), [
    '/srv/shop/other.py',
  ]);
});
