import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createBench } from '../../../test/support/data/shell-fixture.ts';
import { createTestFolder } from '../../../test/support/hosts/test-folder.ts';
import { formatUnitReply } from '../../../test/support/hosts/unit-replies.ts';

const QUICK = '<action name="stop" timeout="20s"/><action name="monitor" interval="10s" timeout="20s"/>';
const SLOW = '<action name="start" timeout="20s"/><action name="stop" timeout="120s"/>';

/** The parameters and the actions of each agent. */
const AGENTS: Readonly<Record<string, readonly [parameters: string, actions: string]>> = {
  'test/Quick': ['', QUICK],
  'test/Slow': [
    '',
    `${SLOW}<action name="monitor" depth="10" interval="1h"/><action name="monitor" interval="30s" timeout="60s"/>`,
  ],
  'test/Roles': [
    '',
    `<action name="demote" timeout="90"/><action name="monitor" role="Slave" interval="20" timeout="20"/>
    <action name="monitor" role="Master" interval="20" timeout="20"/>`,
  ],
  'heartbeat/IPaddr2': ['ip lvs_support', QUICK],
  'heartbeat/IPsrcaddr': ['', QUICK],
  'heartbeat/Filesystem': ['', QUICK],
  'heartbeat/galera': ['', QUICK],
  'heartbeat/exportfs': ['fsid rmtab_backup', QUICK],
  'heartbeat/SAPStartSrv': ['', QUICK],
};

const limit = (start: number, stop: number): string =>
  `LoadState=loaded\nTimeoutStartUSec=${start * 1e6}\nTimeoutStopUSec=${stop * 1e6}`;
const INFINITY = 2 ** 64 / 1e6;

/** A shell on a host with these agents, whose systemd has these properties for each unit. */
function openShell(context: TestContext, unit = 'LoadState=not-found') {
  const root = createTestFolder(context);
  for (const [path, [names, actions]] of Object.entries(AGENTS)) {
    const parameters = names.replace(/\w+/g, '<parameter name="$&"/>');
    const metadata = `<resource-agent><parameters>${parameters}</parameters><actions>${actions}</actions></resource-agent>`;
    mkdirSync(join(root, 'resource.d', path, '..'), { recursive: true });
    writeFileSync(join(root, 'resource.d', path), `#!/bin/sh\necho '${metadata}'\n`, { mode: 0o755 });
  }
  const bench = createBench(context, {
    environment: { OCF_ROOT: root },
    runCommand: async () => ({
      status: 0,
      output: `${formatUnitReply(unit)}\n-- crm: answer --\n`,
      errors: '',
    }),
  });

  const configure = async (line: string): Promise<boolean> => {
    const shell = bench.createShell();
    return (await shell.executeLine(`configure ${line}`)) && shell.leaveAllLevels();
  };
  const load = async (text: string): Promise<boolean> => {
    const shell = bench.createShell(text);
    return (await shell.executeLine('configure load update -')) && shell.leaveAllLevels();
  };
  /** The parts of the statement after its agent. */
  const show = async (id = 'a'): Promise<readonly string[]> => {
    bench.takeOutput();
    assert.ok(await configure(`show ${id}`), bench.takeErrors());
    return bench.takeOutput().trim().split(' \\\n\t').slice(1);
  };
  return { ...bench, configure, load, show };
}

const MONITOR_DEFAULTS = `<op_defaults><meta_attributes id="m"><rule id="r" score="INFINITY"><op_expression id="e" name="monitor"/></rule><nvpair id="n" name="timeout" value="30s"/></meta_attributes></op_defaults>`;
const MONITOR = 'op monitor interval=10s';
const SLOW_MONITOR = 'op monitor interval=30s timeout=60s';
const SLOW_STOP = 'op stop interval=0 timeout=120s';

for (const [title, lines, expected] of [
  ['gets a monitor, and no timeout of 20 s', ['primitive a ocf:test:Quick'], [MONITOR]],
  ['gets the longer timeouts', ['primitive a ocf:test:Slow'], [SLOW_MONITOR, SLOW_STOP]],
  [
    'keeps its typed monitor and timeout',
    ['primitive a ocf:test:Slow op monitor interval=5s op stop timeout=25s'],
    ['op monitor interval=5s timeout=60s', 'op stop timeout=25s interval=0'],
  ],
  [
    'keeps a disabled monitor',
    ['primitive a ocf:test:Quick op monitor interval=5s enabled=false'],
    ['op monitor interval=5s enabled=false'],
  ],
  [
    'gets a monitor for each role, with intervals that differ',
    ['primitive a ocf:test:Roles'],
    ['op monitor interval=21s', 'op monitor interval=20 role=Promoted', 'op demote interval=0 timeout=90'],
  ],
  [
    'gets no timeout beside that of op_defaults',
    ['op_defaults timeout=30s', 'primitive a ocf:test:Slow'],
    ['op monitor interval=30s'],
  ],
  [
    'gets the timeouts that a rule of op_defaults leaves out',
    [`xml ${MONITOR_DEFAULTS}`, 'primitive a ocf:test:Slow'],
    ['op monitor interval=30s', SLOW_STOP],
  ],
  [
    'hides no operation of its template',
    ['rsc_template t ocf:test:Slow op stop on-fail=block', 'primitive a @t'],
    [SLOW_MONITOR],
  ],
  [
    'adds nothing to the operations of another one',
    [
      'primitive b ocf:test:Slow operations $id=shared',
      'primitive a ocf:test:Slow operations $id-ref=shared',
    ],
    ['operations $id-ref=shared'],
  ],
  ['gets nothing as a remote connection', ['primitive a ocf:pacemaker:remote'], []],
  ['gets no monitor that its agent forbids', ['primitive a SAPStartSrv'], []],
  [
    'resets the connections of an address',
    ['primitive a IPaddr2 ip=192.0.2.9'],
    ['params ip=192.0.2.9', 'meta reset-connections=true', MONITOR],
  ],
  [
    'resets none with lvs_support',
    ['primitive a IPaddr2 lvs_support=true'],
    ['params lvs_support=true', MONITOR],
  ],
  ['resets none of a source address', ['primitive a IPsrcaddr'], [MONITOR]],
  [
    'keeps a typed option',
    ['primitive a IPaddr2 meta reset-connections=false'],
    ['meta reset-connections=false', MONITOR],
  ],
  ['follows rsc_defaults', ['rsc_defaults reset-connections=false', 'primitive a IPaddr2'], [MONITOR]],
  [
    'adds to the typed meta attributes',
    ['primitive a IPaddr2 meta priority=1'],
    ['meta priority=1 reset-connections=true', MONITOR],
  ],
  [
    'writes no rmtab into an export',
    ['primitive a exportfs fsid=1'],
    ['params fsid=1 rmtab_backup=none', MONITOR],
  ],
  [
    'loses its advised monitor to "monitor", and keeps that timeout',
    ['primitive a ocf:test:Slow', 'monitor a 5s'],
    [SLOW_STOP, 'op monitor interval=5s timeout=60s'],
  ],
  [
    'can get the advised monitor by "monitor", and then a second one',
    ['primitive a ocf:test:Quick', 'monitor a 10s', 'monitor a 1h'],
    [MONITOR, 'op monitor interval=1h'],
  ],
  [
    'keeps the advised monitor of another role, at another interval',
    ['primitive a ocf:test:Roles', 'monitor a:Unpromoted 20s'],
    [
      'op monitor interval=21s role=Promoted',
      'op demote interval=0 timeout=90',
      'op monitor role=Unpromoted interval=20s',
    ],
  ],
] as const)
  test(`a new primitive ${title}`, async context => {
    const { configure, show, takeErrors } = openShell(context);
    for (const line of lines) assert.ok(await configure(line), takeErrors());
    assert.deepEqual(await show(), expected);
  });

test('a loaded primitive gets nothing', async context => {
  const { load, show } = openShell(context);
  assert.ok(await load('primitive a ocf:test:Slow\nprimitive b IPaddr2'));
  assert.deepEqual([await show('a'), await show('b')], [[], []]);
});

test('a script that erases and declares the same primitives changes none of them', async context => {
  const { configure, createShell, load, show } = openShell(context);
  const statements = [
    'primitive a ocf:test:Slow',
    'primitive b ocf:test:Slow',
    'primitive c exportfs fsid=1',
  ];
  assert.ok(await load(`${statements[0]}\n${statements[2]} meta priority=1`));
  assert.ok(await configure(statements[1] ?? ''));

  const shell = createShell();
  for (const line of ['configure', 'erase', ...statements, 'commit'])
    assert.ok(await shell.executeLine(line), line);

  assert.deepEqual(await show('a'), []);
  assert.deepEqual(await show('b'), [SLOW_MONITOR, SLOW_STOP]);
  assert.deepEqual(await show('c'), ['params fsid=1', MONITOR]);
});

test('a refused statement leaves nothing in the draft', async context => {
  const { createShell } = openShell(context);
  const shell = createShell();
  assert.equal(await shell.executeLine('configure primitive a ocf:test:Slow colour=red'), false);
  assert.equal(shell.session.draft?.isChanged ?? false, false);
});

const formatTimeouts = (start: number, stop: number): readonly string[] => [
  `op start interval=0 timeout=${start}s`,
  `op stop interval=0 timeout=${stop}s`,
];

for (const [title, unit, expected, note] of [
  ['its limits and a margin', limit(90, 300), formatTimeouts(100, 310)],
  ['no timeout for short limits', limit(5, 10), []],
  ['the limit once more for a stop command', `${limit(90, 30)}\nExecStop=/bin/save`, formatTimeouts(100, 70)],
  ['the one limit of a mount', 'LoadState=loaded\nTimeoutUSec=40000000', formatTimeouts(50, 50)],
  ['100 s if no host has it', 'LoadState=not-found', formatTimeouts(100, 100)],
  [
    '100 s and a note without a limit',
    limit(30, INFINITY),
    formatTimeouts(40, 100),
    /not limit the stop.* 100s/,
  ],
  [
    'the same if nothing kills it',
    `${limit(30, 5)}\nSendSIGKILL=false`,
    formatTimeouts(40, 100),
    /not limit the stop/,
  ],
] as const)
  test(`a new unit gets ${title}`, async context => {
    const { configure, show, takeErrors } = openShell(context, unit);
    assert.ok(await configure('primitive a systemd:shop.x'));
    assert.match(takeErrors(), note ?? /^$/);
    assert.deepEqual(await show(), ['op monitor interval=10s timeout=100s', ...expected]);
  });

test('the plan of a new unit has its timeouts', async context => {
  const { configure, takeOutput } = openShell(context, limit(90, 300));
  assert.ok(await configure('primitive a systemd:shop.x --plan'));
  assert.match(takeOutput(), /op stop interval=0 timeout=310s/);
});

test('a recipe gives a slow unit more time, and a quick one no less', async context => {
  const { crm, show, takeErrors } = openShell(context, limit(5, 300));
  assert.ok(await crm('script', 'run', 'haproxy', 'id=a', 'ip=192.0.2.9'), takeErrors());
  assert.deepEqual(
    (await show('a-server')).filter(part => /^op st/.test(part)),
    ['op start timeout=100s interval=0', 'op stop timeout=310s interval=0'],
  );
});

test("a stop timeout below the unit's limit is a risk once, and its command ends it", async context => {
  const { configure, load, show, takeErrors } = openShell(context, limit(5, 300));
  const risk = /gives a 300 s to stop, but its stop timeout is 20 s/;

  assert.ok(await load('primitive a systemd:shop.x op stop interval=0 timeout=20s'));
  assert.match(takeErrors(), risk);

  assert.ok(await load('primitive a systemd:shop.x meta priority=1 op stop interval=0 timeout=20s'));
  assert.doesNotMatch(takeErrors(), risk);

  assert.ok(await configure('default-timeouts a'));
  assert.deepEqual(await show(), ['meta priority=1', 'op stop interval=0 timeout=310s']);

  assert.ok(await configure('set a.stop.timeout 299s'));
  assert.match(takeErrors(), /its stop timeout is 299 s.*"crm configure default-timeouts a"/);
});

test('a loaded unit without a timeout is refused if it needs more than 120 s, with the words that help', async context => {
  const { load, takeErrors } = openShell(context, limit(5, 300));

  assert.equal(await load('primitive a systemd:shop.x'), false);
  const [, operation] = /its stop timeout is 120 s.*"(op stop timeout=310s)"/.exec(takeErrors()) ?? [];

  assert.ok(await load(`primitive a systemd:shop.x ${operation}`));
  assert.equal(takeErrors(), '');
});

test('a usual unit needs no timeout, until a ticket takes its time away', async context => {
  const { load, takeErrors } = openShell(context, limit(5, 90));
  const ticket = 'rsc_ticket a-needs site: a';

  assert.ok(await load('primitive a systemd:shop.x'));
  assert.equal(takeErrors(), '');

  assert.equal(await load(ticket), false);
  const [, operation] = /is 20 s.*acquire-after.*"(op stop .*?)"/.exec(takeErrors()) ?? [];

  assert.ok(await load(`primitive a systemd:shop.x ${operation}\n${ticket}`));
  assert.match(takeErrors(), /is 30 s.*shorter TimeoutStopSec=/);
});

test('a shorter op_defaults is a risk for a unit that has no timeout of its own', async context => {
  const { configure, takeErrors } = openShell(context, limit(5, 300));
  for (const line of ['op_defaults timeout=300s', 'primitive a systemd:shop.x'])
    assert.ok(await configure(line));
  assert.equal(takeErrors(), '');

  assert.ok(await configure('op_defaults timeout=60s'));
  assert.match(takeErrors(), /gives a 300 s to stop, but its stop timeout is 60 s/);
});

test('a later, longer op_defaults names the advised timeouts that hide it', async context => {
  const { configure, takeErrors } = openShell(context);
  assert.ok(await configure('primitive a ocf:test:Slow'));
  assert.ok(
    await configure('primitive typed ocf:test:Slow op stop timeout=120s op monitor interval=9s timeout=60s'),
  );

  assert.ok(await configure('op_defaults timeout=60s'));
  assert.equal(takeErrors(), '');

  assert.ok(await configure('op_defaults timeout=600s'));
  assert.match(
    takeErrors(),
    /^WARNING: .* does not apply to a, .*\(monitor 60s, stop 120s\).*"crm configure set a.stop.timeout 600s"\n$/,
  );
});

const HANDOVER =
  /a could run at two sites: .* ticket site, its stop may take the advised 120s.*"crm configure (set .*?)"/;

for (const [title, lines] of [
  ['loss-policy=stop', ['rsc_ticket t site: a loss-policy=stop']],
  ['loss-policy=demote', ['rsc_ticket t site: a loss-policy=demote']],
  ['no loss-policy', ['rsc_ticket t site: a']],
  ['its group', ['group g b a', 'rsc_ticket t site: g']],
  ['a dependent resource', ['rsc_ticket t site: b', 'order o Mandatory: b a']],
] as const)
  test(`a ticket with ${title} is refused until the stop timeout is typed`, async context => {
    const { configure, takeErrors } = openShell(context);
    for (const line of ['primitive a ocf:test:Slow', 'primitive b ocf:test:Quick', ...lines.slice(0, -1)])
      assert.ok(await configure(line), takeErrors());
    const last = lines.at(-1) ?? '';

    assert.equal(await configure(last), false);
    const [, command = ''] = HANDOVER.exec(takeErrors()) ?? assert.fail('no refusal');

    assert.ok(await configure(command));
    assert.ok(await configure(last), takeErrors());
  });

for (const [title, lines] of [
  ['loss-policy=fence', ['rsc_ticket t site: a loss-policy=fence']],
  ['the advised timeout, typed again', ['set a.stop.timeout 120s', 'rsc_ticket t site: a']],
] as const)
  test(`a ticket is accepted with ${title}`, async context => {
    const { configure, takeErrors } = openShell(context);
    for (const line of ['primitive a ocf:test:Slow', ...lines])
      assert.ok(await configure(line), takeErrors());
    assert.doesNotMatch(takeErrors(), HANDOVER);
  });
