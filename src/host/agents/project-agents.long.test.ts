import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import {
  chmodSync,
  chownSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { get } from 'node:http';
import { createServer } from 'node:net';
import { tmpdir, userInfo } from 'node:os';
import { dirname, join } from 'node:path';
import { after, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { createTestFolder, NOBODY, REQUIRES_ROOT } from '../../../test/support/hosts/test-folder.ts';
import { OCF } from '../../core/model/operation-status.ts';
import { attribute, child, childrenNamed, type XmlElement } from '../../core/xml/element.ts';
import { parseXml } from '../../core/xml/parse.ts';

const AGENTS = fileURLToPath(new URL('../../../agents', import.meta.url));
const root = mkdtempSync(join(tmpdir(), 'project-agents-'));
after(() => rmSync(root, { recursive: true, force: true }));
const commands = join(root, 'bin');
mkdirSync(commands);
/** Replacements for command-line tools, which record their arguments. */
for (const name of ['crm_attribute', 'attrd_updater']) {
  writeFileSync(join(commands, name), `#!/bin/sh\necho "${name} $*" >>${root}/calls\n`);
  chmodSync(join(commands, name), 0o755);
}

const takeCalls = (): string[] => {
  const text = readFileSync(join(root, 'calls'), 'utf8');
  rmSync(join(root, 'calls'));
  return text.trimEnd().split('\n');
};

let networkFolder = '/sys/class/net';

/** Runs an action of an agent as the executor does. */
function run(agent: string, action: string, parameters: Record<string, string> = {}) {
  const environment: Record<string, string> = {
    PATH: `${commands}:${process.env.PATH}`,
    IFSPEED_DEVICES: networkFolder,
    CONTROLD_LOCKSPACES: join(root, 'lockspaces'),
    OCF_RESOURCE_INSTANCE: 'thing',
    OCF_EXIT_REASON_PREFIX: 'ocf-exit-reason:',
    HA_RSCTMP: join(root, 'run'),
    HA_SBIN_DIR: commands,
    PCMK_node_folder: join(root, 'n1'),
    OCF_RESKEY_CRM_meta_on_node: 'n1',
  };
  for (const [name, value] of Object.entries(parameters)) environment[`OCF_RESKEY_${name}`] = value;
  const { status, stdout, stderr } = spawnSync(join(AGENTS, agent), [action], {
    env: environment,
    encoding: 'utf8',
    timeout: 20_000,
  });
  return { status, stdout, stderr };
}

const LIFE_CYCLE = 'monitor notRunning, start ok, monitor ok, stop ok, monitor notRunning';

/** Each step is an action and the name of its exit status. */
function expectResults(agent: string, steps: string, parameters = {}): void {
  for (const [i, step] of steps.split(', ').entries()) {
    const [action, status] = step.split(' ');
    assert.equal(run(agent, action, parameters).status, OCF[status], `${agent}, step ${i + 1}: ${step}`);
  }
}

function readMetadata(agent: string, action: string): XmlElement {
  const { status, stdout } = run(agent, action);
  assert.equal(status, 0, agent);
  const parsed = parseXml(stdout);
  assert.ok(parsed.ok, `${agent}: ${parsed.ok ? '' : parsed.message}`);
  return parsed.root;
}

test('the metadata of each agent lists exactly the actions that it supports', () => {
  for (const provider of ['pacemaker', 'demo']) {
    for (const name of readdirSync(join(AGENTS, 'ocf', provider))) {
      const metadata = readMetadata(`ocf/${provider}/${name}`, 'meta-data');
      assert.equal(attribute(metadata, 'name'), name);
      const actions = child(metadata, 'actions');
      assert.ok(actions);
      const names = childrenNamed(actions, 'action').map(action => attribute(action, 'name'));
      const { stdout } = run(`ocf/${provider}/${name}`, 'usage');
      assert.deepEqual(new Set(names), new Set(/\{(.*)\}/.exec(stdout)?.[1]?.split(' ')), name);
      assert.equal(run(`ocf/${provider}/${name}`, 'nonsense').status, 3);
    }
  }
});

test('Dummy is active while its state file exists, and reports a reason if it is missing', () => {
  expectResults(
    'ocf/pacemaker/Dummy',
    'monitor notRunning, start ok, start ok, monitor ok, stop ok, stop ok',
  );
  const result = run('ocf/pacemaker/Dummy', 'monitor', { CRM_meta_interval: '10000' });
  assert.deepEqual([result.status, result.stderr], [7, 'ocf-exit-reason:No process state file found\n']);
  assert.equal(run('ocf/pacemaker/Dummy', 'start', { fail_start_on: 'n1' }).status, 1);
});

test('Stateful changes its role and sets its promotion score', () => {
  expectResults(
    'ocf/pacemaker/Stateful',
    'monitor notRunning, start ok, monitor ok, promote ok, monitor runningPromoted, demote ok, monitor ok, stop ok, monitor notRunning',
  );
  assert.deepEqual(takeCalls(), [
    'crm_attribute --promotion -v 1',
    'crm_attribute --promotion -v 10',
    'crm_attribute --promotion -v 5',
    'crm_attribute --promotion -D',
  ]);
});

test('ping sets its attribute to the number of reachable hosts', context => {
  if (spawnSync('ping', ['-c', '1', '-W', '1', '127.0.0.1']).status !== 0) {
    return context.skip('ping is not installed or not permitted');
  }
  const parameters = { host_list: '127.0.0.1 127.0.0.2', multiplier: '100', use_fping: '0', attempts: '1' };
  assert.equal(run('ocf/pacemaker/ping', 'start', parameters).status, 0);
  assert.deepEqual(takeCalls(), ['attrd_updater -n pingd -B 200 -d 5s']);
  assert.equal(run('ocf/pacemaker/ping', 'start', { host_list: '' }).status, 0);
  assert.equal(run('ocf/pacemaker/ping', 'stop').status, 0);
  assert.equal(run('ocf/pacemaker/ping', 'start', { host_list: '' }).status, 6);
  takeCalls();
});

test('without its program, ping fails as not installed, and reports no lost gateway', context => {
  const folder = createTestFolder(context);
  const env = {
    PATH: commands,
    HA_RSCTMP: folder,
    OCF_RESKEY_pidfile: join(folder, 'state'),
    OCF_RESKEY_host_list: '127.0.0.1',
    OCF_RESKEY_CRM_meta_interval: '10000',
  };
  const assertMissing = (action: string): void => {
    const { status, stderr } = spawnSync(join(AGENTS, 'ocf/pacemaker/ping'), [action], {
      env,
      encoding: 'utf8',
    });
    assert.equal(status, OCF.notInstalled, action);
    assert.equal(stderr, 'ocf-exit-reason:the program ping is not installed\n');
  };

  assertMissing('validate-all');
  assertMissing('start');
  writeFileSync(env.OCF_RESKEY_pidfile, '');
  assertMissing('monitor');
});

test('HealthCPU and SysInfo set their node attributes', () => {
  const recurring = { CRM_meta_interval: '10000' };
  expectResults('ocf/pacemaker/HealthCPU', 'start ok, monitor ok, stop ok', recurring);
  assert.match(takeCalls()[0] ?? '', /^attrd_updater -n #health-cpu -B (green|yellow|red) -d 30s$/);
  expectResults('ocf/pacemaker/SysInfo', 'start ok, monitor ok, stop ok', recurring);
  const updates = takeCalls().join('\n');
  for (const name of ['arch', 'os', 'cpu_cores', 'cpu_load', 'ram_total', 'root_free']) {
    assert.match(updates, new RegExp(`-n ${name} -[BU] \\S`));
  }
});

test('HealthIOWait and HealthSMART set their node attributes', () => {
  const recurring = { CRM_meta_interval: '10000' };
  expectResults('ocf/pacemaker/HealthIOWait', LIFE_CYCLE, recurring);
  assert.match(takeCalls()[0] ?? '', /^attrd_updater -n #health-iowait -B (green|yellow|red) -d 5s$/);
  const smartctl = join(root, 'smartctl');
  const setReport = (report: string) => writeFileSync(smartctl, `#!/bin/sh\ncat <<END\n${report}\nEND\n`);
  const passed = 'SMART overall-health self-assessment test result: PASSED';
  const reports = [
    [`${passed}\n194 Temperature_Celsius 0x0022 116 103 000 Old_age Always - 34`, 'green'],
    [`${passed}\nTemperature: 57 Celsius`, 'yellow'],
    ['SMART Health Status: OK\nCurrent Drive Temperature: 70 C', 'red'],
    ['SMART overall-health self-assessment test result: FAILED!', 'red'],
  ] as const;
  for (const [report, health] of reports) {
    setReport(report);
    chmodSync(smartctl, 0o755);
    const parameters = { ...recurring, smartctl };
    expectResults('ocf/pacemaker/HealthSMART', LIFE_CYCLE, parameters);
    assert.deepEqual(takeCalls(), [`attrd_updater -n #health-smart -U ${health} -d 5s`], report);
  }
  assert.equal(run('ocf/pacemaker/HealthSMART', 'start', { smartctl: '/none' }).status, 5);
});

/** Creates the files by which the kernel describes network interfaces. */
function createNetwork(files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(join(root, 'net-'));
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), `${content}\n`);
  }
  return folder;
}

const UP = (name: string, speed: string) => ({ [`${name}/carrier`]: '1', [`${name}/speed`]: speed });

const NETWORKS: readonly (readonly [string, Readonly<Record<string, string>>, number])[] = [
  ['an interface', UP('eth0', '1000'), 1000],
  ['an interface without a link', { ...UP('eth0', '1000'), 'eth0/carrier': '0' }, 0],
  ['a virtual interface', UP('eth0', '-1'), 0],
  ['a VLAN', { ...UP('eth0', '-1'), 'eth0/lower_eth1': '', ...UP('eth1', '2500') }, 2500],
  [
    'a bond with an active interface',
    { 'eth0/carrier': '1', 'eth0/bonding/active_slave': 'eth2', ...UP('eth2', '10000') },
    10_000,
  ],
  [
    'a balancing bond',
    { 'eth0/carrier': '1', 'eth0/bonding/slaves': 'eth1 eth2', ...UP('eth1', '1000'), ...UP('eth2', '1000') },
    1600,
  ],
  [
    'a bridge',
    {
      'eth0/bridge/stp_state': '1',
      'eth0/brif/eth1/state': '3',
      'eth0/brif/eth2/state': '4',
      ...UP('eth1', '100'),
    },
    100,
  ],
];

for (const [description, files, speed] of NETWORKS) {
  test(`ifspeed sets its attribute to the speed of ${description}`, () => {
    networkFolder = createNetwork(files);
    expectResults('ocf/pacemaker/ifspeed', LIFE_CYCLE, { iface: 'eth0' });
    assert.deepEqual(takeCalls(), [
      `attrd_updater -n ifspeed -v ${speed} -d 5`,
      'attrd_updater -D -n ifspeed -d 5',
    ]);
  });
}

test('ClusterMon ignores the pid file of another account', REQUIRES_ROOT, context => {
  const pidfile = `${createTestFolder(context)}/pid`;
  const other = spawn('sleep', ['600'], { argv0: 'crm_mon' });
  context.after(() => void other.kill());
  writeFileSync(pidfile, `${other.pid}\n`);
  assert.equal(run('ocf/pacemaker/ClusterMon', 'monitor', { pidfile }).status, 0);
  chownSync(pidfile, NOBODY, NOBODY);
  assert.equal(run('ocf/pacemaker/ClusterMon', 'monitor', { pidfile }).status, 7);
});

test('ClusterMon runs crm_mon in the background', () => {
  writeFileSync(
    join(commands, 'crm_mon'),
    `#!/bin/sh\nwhile [ $1 = run ]; do sleep 0.1; done\necho "$*" >>${root}/calls\n"$0" run >/dev/null 2>&1 & echo $! >$3\n`,
  );
  chmodSync(join(commands, 'crm_mon'), 0o755);
  const [pidfile, htmlfile] = [join(root, 'monitor.pid'), join(root, 'status.html')];
  const parameters = { pidfile, htmlfile, update: '5000', extra_options: '-n -r', user: userInfo().username };
  expectResults(
    'ocf/pacemaker/ClusterMon',
    'monitor notRunning, start ok, start ok, monitor ok, stop ok, monitor notRunning, stop ok',
    parameters,
  );
  assert.deepEqual(takeCalls(), [
    `--daemonize --pid-file ${pidfile} --interval 5 -n -r --output-as=html --output-to=${htmlfile}`,
  ]);
  assert.equal(run('ocf/pacemaker/ClusterMon', 'start', { ...parameters, update: 'often' }).status, 6);
});

test('controld starts only with fencing', () => {
  for (const name of ['dlm_controld', 'pidof']) {
    writeFileSync(join(commands, name), `#!/bin/sh\nexit 1\n`);
    chmodSync(join(commands, name), 0o755);
  }
  const result = run('ocf/pacemaker/controld', 'start');
  assert.equal(result.status, 6);
  assert.match(result.stderr, /needs fencing/);
  takeCalls();
});

test('controld reads both names of the cluster option and of its parameter, and the newer one counts', context => {
  const tool = join(commands, 'crm_attribute');
  const recorder = readFileSync(tool);
  context.after(() => writeFileSync(tool, recorder));
  writeFileSync(join(commands, 'dlm_controld'), '', { mode: 0o755 });
  const accepts = ({ fencing = '$8', stonith = '$8' }, parameters = {}): boolean => {
    writeFileSync(tool, `#!/bin/sh\n[ $4 = fencing-enabled ] && echo ${fencing} || echo ${stonith}\n`);
    return run('ocf/pacemaker/controld', 'validate-all', parameters).status === OCF.ok;
  };
  const off = { fencing: 'false' };
  assert.ok(accepts({}));
  assert.ok(accepts({ fencing: 'Y', stonith: 'false' }));
  assert.ok(!accepts({ stonith: 'Off' }));
  assert.ok(!accepts({ ...off, stonith: 'true' }));
  assert.ok(accepts(off, { allow_fencing_disabled: 'true' }));
  assert.ok(accepts(off, { allow_stonith_disabled: 'true' }));
  assert.ok(!accepts(off, { allow_fencing_disabled: 'false', allow_stonith_disabled: 'true' }));
});

test('HealthCPU and HealthIOWait also set the dampening of an attribute that exists', () => {
  for (const agent of ['HealthCPU', 'HealthIOWait']) {
    const parameters = { CRM_meta_interval: '10000', dampening: '2min' };
    expectResults(`ocf/pacemaker/${agent}`, 'start ok, reload-agent ok, monitor ok, stop ok', parameters);
    assert.match(takeCalls().join(), /^attrd_updater -n #health-\w+ -B \w+ -d 2min$/);
  }
});

test('controld is healthy while DLM waits for a fencing, and fails after a merge of partitions', () => {
  const monitor = (mergeWait: number) => {
    const scripts = {
      pidof: 'echo 1',
      stonith_admin: 'true',
      dlm_tool: `[ $1 = ls ] && echo 'new status    wait fencing' || echo stateful_merge_wait=${mergeWait}`,
    };
    for (const [name, script] of Object.entries(scripts))
      writeFileSync(join(commands, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    return run('ocf/pacemaker/controld', 'monitor').status;
  };
  assert.equal(monitor(0), 0, 'waits for a fencing');
  assert.equal(monitor(1), 1, 'after a merge');
  rmSync(join(commands, 'pidof'));
});

test('demo:Filesystem is active while its link exists', () => {
  mkdirSync(join(root, 'n1'), { recursive: true });
  const parameters = { device: 'shared/web', directory: 'mnt/web' };
  expectResults('ocf/demo/Filesystem', LIFE_CYCLE, parameters);
});

test('demo:Address accepts only loopback addresses', () => {
  expectResults('ocf/demo/Address', LIFE_CYCLE, { ip: '127.0.0.42' });
  assert.equal(run('ocf/demo/Address', 'start', { ip: '10.0.0.1' }).status, 6);
});

test('demo:Web serves files, and its monitor detects a killed server', async () => {
  const port = await findFreePort();
  mkdirSync(join(root, 'n1/www'), { recursive: true });
  writeFileSync(join(root, 'n1/www/index.html'), '<p>Hello</p>');
  const parameters = { root: 'www', port: String(port) };
  expectResults('ocf/demo/Web', 'monitor notRunning, start ok, start ok, monitor ok', parameters);
  assert.equal(await fetchPage(port, '/'), '<p>Hello</p>');
  assert.equal(await fetchPage(port, '/node'), 'n1\n');
  assert.equal(await fetchPage(port, '/%2e%2e/%2e%2e/etc/passwd'), 'There is no such page.\n');
  process.kill(Number(readFileSync(join(root, 'run/Web-thing.pid'), 'utf8')), 'SIGKILL');
  await assert.rejects(fetchPage(port, '/'));
  expectResults('ocf/demo/Web', 'monitor notRunning, start ok, stop ok, monitor notRunning', parameters);
});

const fetchPage = (port: number, path: string): Promise<string> =>
  new Promise((resolve, reject) => {
    get({ host: '127.0.0.1', port, path }, response => {
      let text = '';
      response.on('data', chunk => {
        text += chunk;
      });
      response.on('end', () => resolve(text));
    }).on('error', reject);
  });

const findFreePort = (): Promise<number> =>
  new Promise(resolve => {
    const server = createServer().listen(0, '127.0.0.1', () => {
      const address = server.address();
      server.close(() => resolve(typeof address === 'object' && address !== null ? address.port : 0));
    });
  });

test('fence_bus sends its action to the control socket and reports the result', async () => {
  const requests: string[] = [];
  const path = join(root, 'control.socket');
  const answers: Record<string, string> = {
    'power n2 off': 'ok off',
    'power n2 status': 'ok off',
    'power n3 off': 'error processes of n3 are left',
    machines: 'ok n1=on n2=off',
  };
  const server = createServer(socket => {
    socket.setEncoding('utf8').on('data', line => {
      requests.push(String(line).trim());
      socket.write(`${answers[String(line).trim()]}\n`);
    });
  }).listen(path);
  after(() => server.close());
  const fence = (lines: string): Promise<string> =>
    new Promise(resolve => {
      const agent = spawn(join(AGENTS, 'fence/fence_bus'), { env: { PCMK_node_folder: join(root, 'n1') } });
      let output = '';
      for (const stream of [agent.stdout, agent.stderr])
        stream.on('data', data => {
          output += data;
        });
      agent.on('close', status => resolve(`${status} ${output.trim()}`.trim()));
      agent.stdin.end(lines);
    });
  assert.equal(await fence('action=off\nport=n2\n'), '0');
  assert.equal(await fence('action=status\nplug=n2\n'), '2');
  assert.equal(await fence('action=off\nplug=n3\n'), '1 fence_bus: processes of n3 are left');
  assert.equal(await fence('action=list\n'), '0 n1,\nn2,');
  assert.match(await fence('action=metadata\n'), /<action name="list"\/>/);
  server.close();
  assert.match(await fence('action=off\nplug=n2\n'), /^1 fence_bus: no answer from/);
  assert.equal(requests.length, 4);
});

test('fence_legacy runs a plugin of cluster-glue with its parameters in the environment', () => {
  writeFileSync(join(commands, 'stonith'), `#!/bin/sh\necho "$* hostlist=$hostlist" >>${root}/calls\n`);
  chmodSync(join(commands, 'stonith'), 0o755);
  const fence = (input: string) =>
    spawnSync(join(AGENTS, 'fence/fence_legacy'), { input, env: { PATH: `${commands}:${process.env.PATH}` } })
      .status;
  assert.equal(fence('plugin=external/ssh\nhostlist=n1 n2\nnodename=n2\naction=reboot\n'), 0);
  assert.equal(fence('plugin=null\naction=monitor\n'), 0);
  assert.equal(fence('action=off\n'), 1);
  assert.deepEqual(takeCalls(), ['-t external/ssh -E -T reset n2 hostlist=n1 n2', '-t null -E -S hostlist=']);
});

test('with trace_ra, an agent writes a trace, and still prints its exit reason', () => {
  const parameters = { trace_ra: '1', trace_dir: join(root, 'traces'), fail_start_on: 'n1' };
  const { stderr } = run('ocf/pacemaker/Dummy', 'start', { ...parameters, state: join(root, 'traced') });
  assert.match(stderr, /^ocf-exit-reason:start fails on n1.*\n$/);
  const [name = ''] = readdirSync(join(root, 'traces/Dummy'));
  assert.match(name, /^thing\.start\.\d{4}-/);
  assert.match(readFileSync(join(root, 'traces/Dummy', name), 'utf8'), /^\+ is_running$/m);
});
