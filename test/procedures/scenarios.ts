/** The procedures with their goals, the states from which they begin, and the events that they meet. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { formatBackup, parseBackup } from '../../src/crmsh/procedures/backup-file.ts';
import { withTemporaryFolder } from '../../src/system/temporary-folder.ts';
import { type Sweep, sweepProcedure } from '../support/hosts/procedure-sweep.ts';
import { Trial } from './trial.ts';

type Change = (trial: Trial) => unknown;

const breakStart = (name: string) => (trial: Trial) => Object.assign(trial.host(name), { defect: 'start' });
const beginMaintenance: Change = trial =>
  trial.change('configure property maintenance-mode=true', ['maintenance', /maintenance-mode=true/]);
const failReplica: Change = trial =>
  trial.listPrimaries().includes('a') || trial.change('node attribute a set master-store -1');

/** Two nodes, unless the name has "three". */
export const STATES: Readonly<Record<string, Change>> = {
  'a healthy pair': () => undefined,
  'three nodes': () => undefined,
  'one of three hosts off': trial => trial.lose('c'),
  'one of three in standby': trial => trial.putIntoStandby('c'),
  'no ssh': trial => Object.assign(trial.host('b'), { hasSsh: false }),
  maintenance: beginMaintenance,
  'a quorum device, and no start at boot': trial => {
    trial.quorumDevice = 'alive';
    trial.disableStartAtBoot();
  },
  'a dead quorum device': trial => Object.assign(trial, { quorumDevice: 'dead' }),
  DLM: trial =>
    trial.cluster.configure(`primitive lock ocf:pacemaker:controld; clone locks lock meta interleave=true
order web-after-lock Mandatory: locks web; colocation web-with-lock inf: web locks`),
  'a failed replica': failReplica,
  'an old constraint': trial => {
    trial.cluster.configure('location cli-prefer-web web inf: b; location old db role=Promoted 500: b');
    trial.choices.set('old', /location old /);
  },
  'a bad patch': breakStart('a'),
  'a host that fails after a crash': async trial => {
    await trial.change('resource switchover db a');
    trial.disableStartAtBoot();
    trial.host('b').defect = 'crash';
  },
};

const EVENTS: Readonly<Record<string, Change>> = {
  'the end of the standby': async trial => {
    for (const name of trial.listTaken()) await trial.change(`node online ${name}`);
  },
  'a standby of a': trial => trial.putIntoStandby('a'),
  'maintenance mode': beginMaintenance,
  'a new object': trial => trial.change('configure tag note: power', ['note', /tag note/]),
  'a failed replica': failReplica,
  'a broken start': breakStart('a'),
  'a lost host': trial => {
    const name = trial.names.findLast(other => !trial.shells.has(other) && trial.host(other).isOn);
    if (name !== undefined) trial.lose(name);
  },
};

interface Procedure {
  readonly line: string;
  /** `enter` brings about the state. */
  readonly prepare?: (trial: Trial, enter: () => Promise<unknown>, file: string) => Promise<unknown>;
  /** Besides that all services run. */
  readonly goal: (trial: Trial) => Readonly<Record<string, boolean>>;
  /** A service outside the scope of the procedure. An event can take it down, and the procedure still succeeds. */
  readonly bystander?: string;
  readonly isRepeatable?: boolean;
  readonly events?: typeof EVENTS;
}

export const SECRET = '/var/lib/pacemaker/lrm/secrets/web/passwd';

const hasAllVotes = (trial: Trial): boolean =>
  !trial.quorumDevice || trial.hosts.every(({ isOn, active }) => !isOn || active.has('corosync-qdevice'));

const drill = (words: string): Procedure => ({
  line: `cluster drill ${words}`,
  prepare: (trial, enter) => enter().then(() => words.startsWith('service') || trial.dueFencings.push('b')),
  goal: trial => ({
    'the fault': words.startsWith('service')
      ? trial.killed.includes('web b')
      : trial.cluster.fenced.includes('b'),
    'a failover that works': trial.readStatus().failures.length === 0,
    'the return of web': trial.cluster.locate('web').includes('b'),
    'the votes': hasAllVotes(trial),
  }),
});

async function saveBackup(trial: Trial, file: string): Promise<void> {
  trial.files.set(`a:${SECRET}`, 'swordfish');
  const { status, errors } = await trial.runAsColleague(`cluster backup ${file}`);
  assert.equal(status, 0, errors);
}

const hasSecrets = (trial: Trial): boolean =>
  trial.names.every(name => !trial.host(name).isOn || trial.files.has(`${name}:${SECRET}`));

/** The backup is that of a cluster with sbd. The nodes keep their promotion scores, which no simulated agent sets. */
async function replaceHosts(trial: Trial, enter: () => Promise<unknown>, file: string): Promise<void> {
  await enter();
  await saveBackup(trial, file);
  const backup = parseBackup(readFileSync(file, 'utf8'));
  const sbdDisks = [{ path: '/dev/shared', watchdog: 15, allocate: 2, loop: 1, msgwait: 30 }];
  writeFileSync(
    file,
    formatBackup({ ...backup, sbdDisks, hosts: backup.hosts.map(host => ({ ...host, usesSbd: true })) }),
  );
  const ids = trial.readConfiguration().match(/(?<=^(?:primitive|clone|location|colocation|order) )\S+/gm);
  trial.cluster.configure('property maintenance-mode=false', ids);
  // A standby of the backup is still the choice of an administrator, but an unfinished restore need not have it.
  for (const name of trial.choices.keys()) trial.choices.set(name, /^/);
  for (const name of trial.names.filter(other => trial.host(other).isOn)) {
    trial.cluster.node(name).powerOff();
    Object.assign(trial.host(name), {
      isOn: true,
      isUsed: false,
      startsAtBoot: false,
      active: new Set(),
    });
    trial.deleteFiles(name);
  }
}

export const PROCEDURES: Readonly<Record<string, Procedure>> = {
  switchover: {
    line: 'resource switchover web a',
    goal: trial => ({ 'the move': trial.cluster.locate('web').includes('a') }),
    bystander: 'db',
    isRepeatable: true,
  },
  'switchover of a primary': {
    line: 'resource switchover db a',
    goal: trial => ({ 'the move': trial.listPrimaries().includes('a') }),
    bystander: 'web',
    isRepeatable: true,
  },
  drain: {
    line: 'node drain b',
    goal: trial => ({
      'the standby': trial.listTaken().includes('b'),
      'an empty node': ['web', 'store', 'lock'].every(id => !trial.cluster.locate(id).includes('b')),
    }),
    isRepeatable: true,
  },
  roll: {
    line: 'cluster roll --reboot patch',
    goal: trial => ({
      'one patch and one reboot of each host': trial.names
        .flatMap(name => [`command ${name}`, `reboot ${name}`])
        .every(action => trial.log.filter(entry => entry === action).length === 1),
      'the end of the standby': trial.listTaken().length === 0,
      'the votes': hasAllVotes(trial),
    }),
  },
  'drill of a service': { ...drill('service web'), bystander: 'db' },
  'drill of a fencing': drill('fence b'),
  'drill of a cut': drill('cut b'),
  restore: {
    line: 'cluster restore FILE',
    prepare: async (trial, enter, file) => {
      await enter();
      await saveBackup(trial, file);
      trial.cluster.configure(
        'primitive disk ocf:pacemaker:Dummy; primitive shop ocf:pacemaker:Dummy; order shop-after-disk Mandatory: disk shop',
        ['web-home'],
      );
    },
    goal: trial => ({
      'the secrets': hasSecrets(trial),
      'the objects': /^(?!.*disk).*web-home/s.test(trial.readConfiguration()),
    }),
    isRepeatable: true,
  },
  'restore on new hosts': {
    line: 'cluster restore FILE',
    prepare: replaceHosts,
    goal: trial => ({
      'the secrets': hasSecrets(trial),
      'the votes': hasAllVotes(trial),
      sbd: trial.sbdDisk === 'header' && trial.names.every(name => trial.host(name).enabled.has('sbd')),
    }),
    isRepeatable: true,
    events: {
      'a lost host': EVENTS['a lost host'],
      'a file system on the disk': trial =>
        trial.sbdDisk === 'empty' && Object.assign(trial, { sbdDisk: 'data' }),
      // The hosts are installed at the same moment.
      'another cluster': trial =>
        trial.log.includes('install-node a') ||
        Object.assign(trial.host('b'), { isUsed: true }).startCluster(),
    },
  },
};

export const sweep = (
  procedure: string,
  state: string,
  select: Parameters<typeof sweepProcedure>[1],
): Promise<Sweep> =>
  withTemporaryFolder(folder =>
    sweepProcedure(async injector => {
      const {
        line,
        prepare = (_, enter) => enter(),
        goal,
        bystander,
        isRepeatable,
        events = EVENTS,
      } = PROCEDURES[procedure];
      const trial = new Trial(state.includes('three') ? 3 : 2);
      const file = join(folder, 'backup');
      await prepare(trial, async () => STATES[state](trial), file);
      trial.injector = injector;
      const listMisses = () =>
        Object.entries(goal(trial)).flatMap(([part, isReached]) => (isReached ? [] : `without ${part}`));
      return {
        run: () => trial.runToEnd(`${line.replace('FILE', file)} --timeout 60s`),
        inspect: result => trial.inspect(result, listMisses, bystander),
        events: Object.fromEntries(
          Object.entries(events).map(([name, change]) => [name, () => change(trial)]),
        ),
        isRepeatable,
      };
    }, select),
  );
