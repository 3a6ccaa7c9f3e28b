/** The faults of the campaign. Each ends by itself within seconds, and nobody repairs anything. */
import { setTimeout as wait } from 'node:timers/promises';
import type { Random } from '../../../src/core/base/random.ts';
import { formatBreakpoint, formatWaitForBreakpoint, RELEASE_BREAKPOINT } from '../breakpoints.ts';
import { formatCrash } from '../cluster.ts';
import { type Hosts, waitUntil } from '../hosts.ts';
import { DATA, formatHeldApplier, STRAY_WRITE, toAddress, waitForRecord } from '../mariadb.ts';
import type { Judge, Roles } from './judge.ts';

export interface Scene extends Roles {
  readonly hosts: Hosts;
  readonly judge: Judge;
  readonly random: Random;
  /** Adds a step of the fault to its line. */
  readonly note: (text: string) => void;
}

type Fault = (scene: Scene) => Promise<unknown>;

/** The data of a new host. */
export const NEW_INSTALLATION = `${DATA}.new`;
/** The note of a second fault whose step has not come. */
export const MISSED = 'missed the step';

const KILL_SERVER = 'pkill -KILL -x mariadbd';

const waitUpTo = ({ random }: Scene, ms: number): Promise<void> => wait(random.below(ms));

async function killServer({ hosts, note }: Scene, node: string): Promise<void> {
  note(`kill ${node}`);
  await hosts.execute(node, KILL_SERVER);
}

/** The hosts return in a random order, before or after their fencing. */
async function cutPower(scene: Scene, ...nodes: readonly string[]): Promise<void> {
  const { hosts, random, note } = scene;
  note(`power ${nodes.join('+')}`);
  await Promise.all(nodes.map(node => hosts.control('kill', node)));

  const boot = (node: string) => waitUpTo(scene, 5000).then(() => hosts.control('boot', node));
  await Promise.all(random.shuffle(nodes).map(boot));
}

const killOrCut = (scene: Scene, node: string): Promise<void> =>
  scene.random.chance(0.5) ? killServer(scene, node) : cutPower(scene, node);

/** The kill is last, since the cluster answers it with a start. */
async function empty({ hosts, random, note }: Scene, node: string): Promise<void> {
  const isReinstalled = random.chance(0.5);
  note(`${isReinstalled ? 'reinstall' : 'empty'} ${node}`);
  // The disk of a host is memory, and the agent keeps each new installation that it moves aside.
  await hosts.execute(
    node,
    `rm -rf ${DATA}.replaced-*; pkill -STOP -x mariadbd; find ${DATA} -mindepth 1 -delete
    ${isReinstalled ? `cp -a ${NEW_INSTALLATION}/. ${DATA}` : ''}
    ${KILL_SERVER}`,
  );
}

async function writeAsRoot({ hosts, note }: Scene, node: string): Promise<void> {
  note(`stray write on ${node}`);
  await hosts.execute(node, STRAY_WRITE);
}

/** Corosync and the clients still reach the primary. */
async function blockReplication(scene: Scene, meanwhile: () => Promise<unknown>): Promise<void> {
  const { hosts, random, note, primary, standby, replicas } = scene;
  const blocked = random.pick([[standby], replicas]);
  note(`block ${blocked.join('+')}`);
  await hosts.execute(
    primary,
    `nft 'add table ip fault; add chain ip fault out { type filter hook output priority 0; }
    add rule ip fault out ip daddr { ${blocked.map(toAddress)} } tcp sport 3306 drop'`,
  );
  await meanwhile();
  // A boot has deleted the table.
  await hosts.succeeds(primary, 'nft delete table ip fault');
}

async function holdApplier(scene: Scene): Promise<void> {
  scene.note(`backlog on ${scene.standby}`);
  await scene.hosts.execute(scene.standby, formatHeldApplier(12));
  await wait(scene.random.within(1000, 3000));
}

/** The cluster can still be busy with the end of the last fault. An administrator would also repeat a refused command. */
async function typeCommand({ hosts, note }: Scene, node: string, command: string): Promise<void> {
  note(command);
  const isAccepted = (): Promise<boolean> =>
    hosts.execute(node, `timeout 120 ${command} </dev/null`).then(
      () => true,
      error => {
        note(`REFUSED: ${error.stderr.trim().replaceAll('\n', ' ')}`);
        return wait(3000, false);
      },
    );
  await waitUntil(`"${command}" succeeds`, isAccepted, 60_000);
}

const switchOver = (scene: Scene, node: string): Promise<void> =>
  typeCommand(scene, scene.primary, `crm resource switchover mariadb ${node}`);

/** Holds `node` at a step that `cause` leads to, and lets `second` happen there. */
async function aim(
  { hosts, note }: Scene,
  { node, pattern }: { readonly node: string; readonly pattern: string },
  { cause, second }: Readonly<Record<'cause' | 'second', () => Promise<unknown>>>,
): Promise<void> {
  await hosts.execute(node, formatBreakpoint(pattern));
  await cause();

  const command = `${formatWaitForBreakpoint({ pauseSeconds: 0.2 })} && ${formatBreakpoint()}`;
  if (await hosts.succeeds(node, command)) await second();
  else note(MISSED);
  await waitUntil(`${node} continues`, () => hosts.succeeds(node, RELEASE_BREAKPOINT));
}

/** The second fault hits the successor, the former primary, or both. */
function hitPromotion(scene: Scene): Promise<void> {
  const { random, primary, standby } = scene;
  return random.pick([
    () => killServer(scene, standby),
    () => cutPower(scene, standby),
    () => cutPower(scene, primary),
    () => cutPower(scene, primary, standby),
  ])();
}

const PROMOTION_FAULTS: Readonly<Record<string, Fault>> = {
  async 'promotion-soon'(scene) {
    await killServer(scene, scene.primary);
    await waitUpTo(scene, 2000);
    await hitPromotion(scene);
  },
  /** The record has changed, and the server is still read-only. */
  async 'promotion-recorded'(scene) {
    await waitForRecord(scene.hosts, scene);
    await aim(
      scene,
      { node: scene.standby, pattern: `* rename ${DATA}/pacemaker-copy.json` },
      { cause: () => killServer(scene, scene.primary), second: () => hitPromotion(scene) },
    );
  },
  /** The successor has confirmed commits that no other server has. */
  async 'promotion-writable'(scene) {
    const { hosts, judge, note, primary, standby } = scene;
    await waitForRecord(hosts, scene);
    await killServer(scene, primary);

    const hasConfirmed = async () => judge.confirmed.at(-1).term.startsWith(`${standby} `);
    await waitUntil(`${standby} confirms a commit`, hasConfirmed).then(
      () => hitPromotion(scene),
      () => note(MISSED),
    );
  },
};

/** The side that is held in each phase of a new copy, and its breakpoint. */
const COPY_PHASES = {
  listening: ['sender', 'du exec --summarize'],
  receiving: ['receiver', 'mbstream mkdir *shop*'],
  preparing: ['receiver', 'mariadb-backup exec *'],
  keeping: ['receiver', `* rename ${DATA}.replacing/mysql`],
  arriving: ['receiver', `* rename ${DATA}/mysql`],
  starting: ['receiver', 'mariadbd exec *'],
} as const;

function hitCopy(
  scene: Scene,
  phase: keyof typeof COPY_PHASES,
  victim: 'sender' | 'receiver',
): Promise<void> {
  const nodes = { sender: scene.primary, receiver: scene.random.pick(scene.replicas) };
  const [heldSide, pattern] = COPY_PHASES[phase];
  return aim(
    scene,
    { node: nodes[heldSide], pattern },
    {
      cause: () => writeAsRoot(scene, nodes.receiver),
      second: () => (victim === 'sender' ? killOrCut(scene, nodes.sender) : cutPower(scene, nodes.receiver)),
    },
  );
}

const COPY_FAULTS: Readonly<Record<string, Fault>> = Object.fromEntries(
  Object.keys(COPY_PHASES).flatMap((phase: keyof typeof COPY_PHASES) =>
    (['sender', 'receiver'] as const).map(victim => [
      `copy-${phase}-${victim}`,
      (scene: Scene) => hitCopy(scene, phase, victim),
    ]),
  ),
);

const SINGLE_FAULTS: Readonly<Record<string, Fault>> = {
  'kill-primary': scene => killServer(scene, scene.primary),
  'kill-standby': scene => killServer(scene, scene.standby),
  'power-primary': scene => cutPower(scene, scene.primary),
  'power-standby': scene => cutPower(scene, scene.standby),
  'power-both': scene => cutPower(scene, scene.primary, scene.standby),
  'power-all': scene => cutPower(scene, ...scene.judge.nodes),

  /** The clients still reach the node. */
  async isolation({ hosts, judge, random, note, primary, standby }) {
    const node = random.pick([primary, primary, standby]);
    const fencings = hosts.readFencedHosts().length;
    note(`isolate ${node}`);
    await hosts.control('split', node, judge.nodes.filter(other => other !== node).join());
    await waitUntil('a node is fenced', async () => hosts.readFencedHosts().length > fencings);
    await hosts.control('heal');
  },
  /** For a moment, or until the primary has given up its standby. */
  blocked: scene => blockReplication(scene, () => wait(scene.random.pick([2000, 18_000]))),
  'blocked-failover': scene =>
    blockReplication(scene, () =>
      wait(scene.random.within(1000, 3000)).then(() => killOrCut(scene, scene.primary)),
    ),

  'backlog-primary': scene => holdApplier(scene).then(() => cutPower(scene, scene.primary)),
  'backlog-both': scene => holdApplier(scene).then(() => cutPower(scene, scene.primary, scene.standby)),
  /** The relay log of a crashed standby has the only copy of confirmed rows. */
  async 'backlog-emptied'(scene) {
    await waitForRecord(scene.hosts, scene);
    await holdApplier(scene);
    await empty(scene, scene.primary);
    await killServer(scene, scene.standby);
  },

  'emptied-primary': scene => waitForRecord(scene.hosts, scene).then(() => empty(scene, scene.primary)),
  'emptied-replica': scene => empty(scene, scene.random.pick(scene.replicas)),
  'stray-write': scene => writeAsRoot(scene, scene.random.pick(scene.replicas)),

  async 'freeze-host'(scene) {
    const node = scene.random.pick([scene.primary, scene.standby]);
    scene.note(`freeze ${node}`);
    await scene.hosts.control('freeze', node);
    await waitUpTo(scene, 6000);
    // The node can have been fenced.
    await scene.hosts.control('thaw', node).catch(() => {});
  },
  'freeze-server'({ hosts, random, note, primary, standby }) {
    const node = random.pick([primary, standby]);
    note(`freeze the server of ${node}`);
    return hosts.execute(
      node,
      `pkill -STOP -x mariadbd; sleep ${random.within(1, 8)}; pkill -CONT -x mariadbd; true`,
    );
  },

  'switchover-standby': scene => switchOver(scene, scene.standby),
  'switchover-last': scene => switchOver(scene, scene.replicas.at(-1)),
  async 'node-standby'(scene) {
    const node = scene.random.pick([scene.primary, ...scene.judge.nodes]);
    await typeCommand(scene, node, `crm node standby ${node}`);
    await waitUntil(`the server of ${node} stops`, async () => !(await scene.judge.readState(node)), 120_000);
    await typeCommand(scene, node, `crm node online ${node}`);
  },
  pacemakerd({ hosts, random, note, primary, standby }) {
    const node = random.pick([primary, standby]);
    const [name, command] = random.pick([
      ['restart', 'systemctl restart pacemaker'],
      ['reload', 'systemctl reload pacemaker'],
      ['kill', formatCrash(['pacemaker'])],
    ]);
    note(`${name} pacemakerd of ${node}`);
    // A fencing can end the command.
    return hosts.succeeds(node, command);
  },
};

export const FAULTS: Readonly<Record<string, Fault>> = {
  ...SINGLE_FAULTS,
  ...PROMOTION_FAULTS,
  ...COPY_FAULTS,
};
