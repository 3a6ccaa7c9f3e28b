/** The reader of an alert has nothing but its text. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HealingCluster } from '../../test/support/clusters/healing-cluster.ts';
import { ALERT, collectAlerts } from '../../test/support/clusters/incident-alerts.ts';

const SITE = `primitive ip IPaddr2 params ip=192.0.2.1 op monitor interval=10s
primitive shop ocf:heartbeat:anything meta self-heal=true op monitor interval=10s
group site ip shop\nlocation home site 50: n2\n`;

function startCluster(text = SITE) {
  const cluster = new HealingCluster(`${text}${ALERT}`);
  const take = collectAlerts(cluster);
  const wait = durationMs =>
    take(durationMs).map(({ CRM_alert_incident_state: state, CRM_alert_story: story }) => ({
      state,
      story,
      next: /^ {2}next +(.*)/ms.exec(story)?.[1] ?? '',
    }));
  return { cluster, wait };
}

const listStates = alerts => alerts.map(({ state }) => state);

test('after a failed fencing, the alert says that services wait, names the way out, and has the error once', () => {
  const { cluster, wait } = startCluster();
  cluster.breakFencing();
  cluster.destroy('n2');
  const { story, next } = wait(120_000).at(-1);
  assert.match(next, /^n2 is lost. Other nodes cannot take its resources over until it is fenced/);
  assert.match(next, /If the node is certainly off, run stonith_admin --confirm=n2/);
  assert.equal(story.match(/fencing of n2 failed/g).length, 1);
  assert.match(story, /fencing of n2 failed.* \(\d+ times\)/);
});

test('the alert about a broken fence device names the nodes that cannot be fenced', () => {
  const { cluster, wait } = startCluster();
  const { world } = cluster;
  world.fencingBehaviour = () => ({ ...world.settings.fencing, failureShare: 1 });
  cluster.change('primitive switch stonith:fence_sim params pcmk_host_list=n1');
  assert.match(
    wait(60_000)[0].next,
    /Repair the fence device switch. Unless another one works, n1 cannot be fenced/,
  );
});

test('the alert about a service that stays down has one command, and no output of its agent', () => {
  const { cluster, wait } = startCluster(SITE.replace('meta self-heal=true ', ''));
  cluster.printErrors(() => 'private words');
  cluster.bringDown('shop', { nodes: ['n1', 'n2', 'n3'] });
  const { story, next } = wait(60_000).at(-1);
  assert.match(next, /crm resource retry site/);
  assert.doesNotMatch(next, /crm resource cleanup/);
  assert.doesNotMatch(story, /private words/);
});

test('a single crash is resolved after a minute, and both alerts name the failure that remains', () => {
  const { cluster, wait } = startCluster();
  cluster.printErrors(() => 'private words');
  cluster.kill('shop');
  const alerts = wait(55_000);
  assert.deepEqual(listStates(alerts), ['open']);
  alerts.push(...wait(30_000));
  assert.deepEqual(listStates(alerts), ['open', 'resolved']);
  for (const { story, next } of alerts) {
    assert.match(next, /^shop failed on n2\. .* run "crm resource cleanup shop n2"/);
    assert.doesNotMatch(story, /private words/);
  }
});

test('a crash loop on all nodes adds one alert to that of its first crash, and only its end resolves them', () => {
  const { cluster, wait } = startCluster();
  let isBroken = true;
  const kill = () => {
    if (!isBroken) return;
    cluster.kill('shop');
    cluster.world.queue.schedule(3000, kill);
  };
  kill();
  const alerts = wait(300_000);
  assert.deepEqual(listStates(alerts), ['open', 'open']);
  assert.match(alerts[1].next, /^s\w+ is unstable/, alerts[1].story);

  isBroken = false;
  assert.deepEqual(listStates(wait(300_000)), ['resolved']);
});

test('requests just before the loss of a node do not hide that loss', () => {
  const { cluster, wait } = startCluster();
  cluster.inject({ service: 'slow', duration: 15_000, startFailureShare: 0 });
  cluster.change('primitive slow ocf:heartbeat:nginx\nlocation away slow -inf: n2');
  cluster.run(1000);
  for (let i = 0; i < 6; i += 1) cluster.change(`property batch-limit=${30 + i}`);
  cluster.destroy('n2');
  const [{ story }] = wait(60_000);
  assert.match(story, /^ {2}what +n2 was lost.*batch-limit.*more events/ms);
});

test('in a shared alert, each advice names the subjects of its problem', () => {
  const { cluster, wait } = startCluster();
  for (const name of ['n1', 'n3'])
    cluster.node(name).supervisor.handle({ kind: 'device-vote', isMissing: true });
  const [{ next }] = wait(60_000);
  assert.match(next, /^n1: .*corosync-qdevice on n1.*\n +n3: .*corosync-qdevice on n3/);
});

test('a mail has no advice that has ended in the moment before it', () => {
  const crash = () => {
    const started = startCluster();
    started.cluster.kill('shop');
    return started;
  };
  const undisturbed = crash();
  let resolvedAfterMs = 0;
  do resolvedAfterMs += 50;
  while (!listStates(undisturbed.wait(50)).includes('resolved'));

  const { cluster, wait } = crash();
  assert.match(wait(resolvedAfterMs - 600)[0].next, /crm resource cleanup shop/);
  cluster.change('cleanup shop');
  const [{ state, next }] = wait(30_000);
  assert.deepEqual({ state, next }, { state: 'resolved', next: '' });
});
