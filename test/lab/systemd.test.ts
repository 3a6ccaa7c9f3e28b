/** Units as resources, with the real systemd of one host: its states, the results of its jobs, and its restarts. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { Cluster } from './cluster.ts';
import { buildPackage, findObstacle, Hosts, waitUntil } from './hosts.ts';
import { readCommands } from './manual.ts';
import { checkLogins, checkManual } from './security.ts';

const [OK, ERROR, NOT_INSTALLED, STOPPED] = [0, 1, 5, 7];
const SLEEP = 'ExecStart=/bin/sleep 7777';
const service = (settings = '', unitSettings = '') =>
  `[Unit]\n${unitSettings}\n[Service]\n${settings.includes('ExecStart=') ? '' : SLEEP}\n${settings}\n`;
/** A command that ends when the test creates the file /run/NAME. */
const gate = name => `/bin/sh -c 'until rm /run/${name} 2>/dev/null; do sleep 0.1; done'`;

const UNITS = {
  'shop.service': `${service()}[Install]\nWantedBy=multi-user.target\n`,
  'worker@.service': service(),
  'gone.service': service(),
  'condition.service': service('', 'ConditionPathExists=/missing'),
  'exec-condition.service': service('ExecCondition=/bin/false'),
  'oneshot.service': service('Type=oneshot\nExecStart=/bin/true'),
  'crash.service': service('ExecStartPre=/bin/false\nRestart=always'),
  'assert.service': service('', 'AssertPathExists=/missing'),
  'dependency.service': service('', 'Requires=assert.service\nAfter=assert.service'),
  'requisite.service': service('', 'Requisite=oneshot.service\nAfter=oneshot.service'),
  'job-timeout.service': service('ExecStartPre=/bin/sleep 7777', 'JobTimeoutSec=1'),
  'bad.service': '[Service]\nType=simple\n',
  'masked.service': '',
  'slow.service': service(
    `ExecStartPre=${gate('start')}\nExecReload=${gate('reload')}\nExecStop=${gate('stop')}`,
  ),
  'queued.service': service('', 'After=slow.service'),
  'refuse.service': service('', 'RefuseManualStop=yes'),
  'survivor.service': service(
    `ExecStart=/bin/sh -c "trap '' TERM; exec sleep 7778"\nSendSIGKILL=no\nTimeoutStopSec=200ms`,
  ),
  'echo.socket': '[Socket]\nListenStream=/run/echo.socket\nService=worker@echo.service\n',
  'later.timer': '[Timer]\nOnActiveSec=1h\nUnit=oneshot.service\n',
  'watch.path': '[Path]\nPathExists=/missing\nUnit=oneshot.service\n',
  'srv-a\\x2db.mount': '[Mount]\nWhat=tmpfs\nWhere=/srv/a-b\nType=tmpfs\n',
};

describe('systemd', { skip: findObstacle() ?? false, timeout: 1_200_000 }, () => {
  let hosts: Hosts;
  let cluster: Cluster;
  const run = command => hosts.execute('node1', command);
  const until = command => waitUntil(command, () => hosts.succeeds('node1', command));
  const untilState = (unit, state) => until(`[ "$(systemctl is-active ${unit})" = ${state} ]`);

  /** Runs an action without the cluster. */
  async function force(action, unit, timeout = '60s') {
    const command = `crm_resource --force-${action} --class systemd --agent '${unit}' --timeout ${timeout}`;
    const text = await run(`${command} 2>&1; echo $?`);
    return { status: Number(text.trim().split('\n').at(-1)), text };
  }

  async function listStatuses(unit, actions) {
    const statuses = [];
    for (const action of actions.split(' ')) statuses.push((await force(action, unit)).status);
    return statuses;
  }

  const checkNoFailure = async () => assert.doesNotMatch(await cluster.readStatus(), /<failure /);

  before(async () => {
    hosts = await Hosts.start(1);
    cluster = new Cluster(hosts);
    const files = Object.entries(UNITS).map(([name, text]) => `cat >'${name}' <<'END'\n${text}END\n`);
    await run(`cd /etc/systemd/system\n${files.join('')}`);
    await cluster.start(buildPackage(hosts.sharedFolder, '0.0.1'));
    await run('crm configure property stonith-enabled=false load-threshold=10000% node-action-limit=8');
  });
  after(() => hosts.stop());

  test('units of each type are started, monitored and stopped', async () => {
    for (const unit of ['worker@a', 'echo.socket', 'later.timer', 'watch.path', 'srv-a\\x2db.mount']) {
      assert.deepEqual(await listStatuses(unit, 'start check stop check'), [OK, OK, OK, STOPPED], unit);
    }
    assert.equal(await run('find /run/systemd/system -name "*.d"'), '');
    assert.match(await run('crm_resource --list-agents systemd'), /^later\.timer$/m);
  });

  test('a start fails with its reason unless the unit is active afterwards, and the stop succeeds', async () => {
    const reasons = {
      condition: /a condition is not met/,
      'exec-condition': /a condition is not met/,
      oneshot: /RemainAfterExit/,
      crash: /has failed \(exit-code\)/,
      assert: /'assert'/,
      dependency: /'dependency'/,
      requisite: /'dependency'/,
      'job-timeout': /'timeout'/,
      bad: /bad unit file setting/,
      masked: /is masked/,
    };
    for (const [unit, reason] of Object.entries(reasons)) {
      const { status, text } = await force('start', unit);
      assert.equal(status, ERROR, text);
      assert.match(text, reason);
      assert.deepEqual(await listStatuses(unit, 'stop check'), [OK, STOPPED], unit);
    }
  });

  test('a unit without a file is stopped, and starts as soon as the file exists', async () => {
    assert.deepEqual(await listStatuses('late', 'check start stop'), [STOPPED, NOT_INSTALLED, OK]);
    await run('cp /etc/systemd/system/gone.service /etc/systemd/system/late.service');
    assert.deepEqual(await listStatuses('late', 'start stop'), [OK, OK]);
    assert.deepEqual(await listStatuses('a/b', 'check start stop'), [NOT_INSTALLED, NOT_INSTALLED, OK]);
  });

  test('a running unit whose file has gone is running, and its stop ends it', async () => {
    await force('start', 'gone');
    const pid = await run(
      'systemctl show -P MainPID gone; rm /etc/systemd/system/gone.service; systemctl daemon-reload',
    );
    assert.deepEqual(await listStatuses('gone', 'check stop check'), [OK, OK, STOPPED]);
    assert.equal(await hosts.succeeds('node1', `kill -0 ${pid}`), false);
  });

  test('actions wait for a unit that changes its state, also across a restart of systemd', async () => {
    const start = force('start', 'slow');
    await untilState('slow', 'activating');
    await run('systemctl start --no-block queued');
    const checks = ['slow', 'queued'].map(unit => force('check', unit));
    assert.match((await force('check', 'queued', '1s')).text, /Timed Out/i);
    await run('systemctl daemon-reexec; touch /run/start');
    assert.deepEqual(
      (await Promise.all([start, ...checks])).map(({ status }) => status),
      [OK, OK, OK],
    );
    await run('systemctl reload --no-block slow');
    await untilState('slow', 'reloading');
    assert.equal((await force('check', 'slow')).status, OK);
    await run('touch /run/reload');
    await untilState('slow', 'active');
    const stop = force('stop', 'slow');
    await untilState('slow', 'deactivating');
    const check = force('check', 'slow');
    await run('systemctl daemon-reexec; touch /run/stop');
    assert.deepEqual([(await stop).status, (await check).status], [OK, STOPPED]);
  });

  test('a cancelled start fails, and a stop cancels a start', async () => {
    const start = force('start', 'slow');
    await untilState('slow', 'activating');
    assert.equal((await force('stop', 'slow')).status, OK);
    assert.match((await start).text, /returned 1 .*'canceled'/s);
  });

  test('a stop fails while the service runs', async () => {
    assert.deepEqual(await listStatuses('refuse', 'stop start stop check'), [OK, OK, ERROR, OK]);
    await force('start', 'survivor');
    const pid = await run('systemctl show -P MainPID survivor');
    const stop = force('stop', 'survivor');
    await untilState('survivor', 'failed');
    assert.match((await force('stop', 'survivor', '1s')).text, /Timed Out/i);
    await run('systemctl daemon-reload');
    assert.match((await force('check', 'survivor')).text, /returned 1 .*still run/s);
    await run(`kill -9 ${pid}`);
    assert.equal((await stop).status, OK);
  });

  test('the commands of the manual work', async () => {
    for (const command of readCommands('operating/agents.md#systemd-units')) await run(command);
    await untilState('shop', 'active');
    await checkNoFailure();
    assert.doesNotMatch(await run('journalctl -b _PID=1'), /world-inaccessible/);
  });

  test('parallel operations succeed while systemd restarts, and while D-Bus restarts or is stopped', async () => {
    const workers = [1, 2, 3, 4, 5, 6];
    const primitives = workers.map(
      n => `primitive w${n} systemd:worker@${n} op monitor interval=500ms timeout=60s`,
    );
    const units = workers.map(n => `worker@${n}`).join(' ');
    await run(`echo '${primitives.join('\n')}' | crm configure load update -`);
    for (const [fault, stopsAll] of [
      ['systemctl daemon-reexec', true],
      ['systemctl daemon-reexec', false],
      ['systemctl restart dbus', true],
      ['systemctl stop dbus.socket dbus', false],
    ]) {
      await run(
        `crm_attribute -n stop-all-resources -v ${stopsAll}; for n in 1 2 3 4; do ${fault}; sleep 0.2; done`,
      );
      await run('crm_resource --wait');
      const states = await run(`systemctl is-active ${units} | sort -u`);
      assert.equal(
        states,
        stopsAll ? 'inactive\n' : 'active\n',
        `after ${fault}: ${await run('crm_mon -1r')}`,
      );
    }
    await run('systemctl start dbus');
    await checkNoFailure();
  });

  test('agents get the limits and variables of the executor, and a restart applies changes', async () => {
    const agent = `#!/bin/sh
case $1 in
  start) echo "$(ulimit -Sn) $SITE $(ulimit -Sc)" >/run/settings ;;
  stop) rm -f /run/settings ;;
  monitor) [ -e /run/settings ] || exit 7 ;;
esac`;
    await hosts.writeFile('/usr/lib/ocf/resource.d/lab/Settings', agent);
    await run(`chmod +x /usr/lib/ocf/resource.d/lab/Settings
      cibadmin -o resources -C -X '<primitive id="settings" class="ocf" provider="lab" type="Settings"/>'`);
    await until('grep -x "1024  $(ulimit -Hc)" /run/settings');
    await hosts.writeFile(
      '/etc/systemd/system/pacemaker-execd.service.d/a.conf',
      '[Service]\nLimitNOFILE=2000:4000\nLimitCORE=0\n',
    );
    await run('echo SITE=new >>/etc/default/pacemaker; systemctl daemon-reload; systemctl restart pacemaker');
    await until('grep -x "2000 new 0" /run/settings');
  });

  test('diagnostic signals end no process of pacemaker.service, nor the executor, and open no port', async () => {
    const listProcesses = () => run('pgrep -x "pacemakerd|pacemaker-execd|service-control"');
    const processes = await listProcesses();
    await run(`for name in USR1 USR2 TRAP PIPE; do kill -$name ${processes.replaceAll('\n', ' ')}; done
      systemctl kill --kill-who=main --signal=HUP pacemaker-execd; sleep 1; crm_resource --wait`);
    assert.equal(await listProcesses(), processes);
    assert.doesNotMatch(await run('ss -Hltnp'), /pacemakerd|pacemaker-execd/);
  });

  test('the executor continues after a crash of pacemakerd, and ends with its stop', async () => {
    const readExecutor = () => run('systemctl show -P MainPID pacemaker-execd');
    const executor = await readExecutor();
    await run('systemctl kill --kill-who=main --signal=KILL pacemaker');
    await until('[ "$(systemctl show -P NRestarts pacemaker)" = 1 ]');
    await cluster.waitUntilOnline();
    assert.equal(await readExecutor(), executor);
    await run('systemctl restart pacemaker pacemaker-execd');
    await untilState('shop', 'active');
    await run('systemctl stop pacemaker');
    assert.equal(await run('systemctl is-active pacemaker-execd shop || true'), 'inactive\ninactive\n');
  });

  test('at a shutdown, the cluster stops its units', async () => {
    await run('systemctl start pacemaker');
    await untilState('shop', 'active');
    await run(
      'crm_resource --wait; : >/var/log/pacemaker/pacemaker.log; touch /run/old-boot; systemctl --no-block reboot',
    );
    await until('[ ! -e /run/old-boot ] && systemctl is-active shop');
    const log = await run('cat /var/log/pacemaker/pacemaker.log');
    assert.match(log, /stop.*shop|shop.*stop/);
    assert.doesNotMatch(log, /timed out|not running.*shop/i);
  });

  test('the commands of the manual about security work', () => checkManual(hosts, 'node1'));

  test('only a member of haclient with its password can log in', () => checkLogins(hosts, 'node1'));
});
