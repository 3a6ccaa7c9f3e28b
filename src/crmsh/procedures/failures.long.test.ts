/** The actions and messages of the procedures after faults. `test/procedures` tries each fault at each step. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { interruptAt, killAt } from '../../../test/support/clusters/procedure-fixture.ts';
import { ProcedureSite } from '../../../test/support/hosts/procedure-site.ts';
import { listProcedures } from '../../core/cib/procedure-records.ts';
import { withTemporaryFolder } from '../../system/temporary-folder.ts';

/** A colleague changes the configuration when the command prints such a line. */
function changeAt(site: ProcedureSite, pattern: RegExp, statements: string): void {
  site.onLine = line => pattern.test(line) && site.cluster.configure(statements);
}

async function expect(site: ProcedureSite, line: string, status: number, pattern = /^/): Promise<string> {
  const result = await site.crm(line);
  const text = result.output + result.errors;
  assert.equal(result.status, status, text);
  assert.match(text, pattern);
  site.onLine = () => undefined;
  return text;
}

function isProven({ cluster }: ProcedureSite): boolean {
  cluster.run(5000);
  return cluster.node('a').events.some(({ text }) => text?.includes('which has passed'));
}

for (const line of ['node drain b', 'cluster roll patch']) {
  test(`after a bad patch, ${line} gives the intact host back`, async () => {
    const site = new ProcedureSite();
    site.host('a').defect = 'start';
    const text = await expect(
      site,
      line,
      2,
      /end the standby of b: no other node can run web.*start of web has failed on a/s,
    );
    assert.doesNotMatch(text, /is not running|stays in standby/);
    assert.deepEqual(site.cluster.locate('web'), ['b']);
  });
}

test('a drain gives the host back for one member of a group', async () => {
  const site = new ProcedureSite();
  site.cluster.configure(
    'primitive ip ocf:pacemaker:Dummy; group shop ip web; location shop-home shop 9000: b',
  );
  site.host('a').defect = 'start';
  await expect(site, 'node drain b', 2, /no other node can run shop/);
  assert.deepEqual(site.cluster.locate('web'), ['b']);
});

test('a drain checks again before the standby, and notices its end', async () => {
  const site = new ProcedureSite();
  changeAt(site, /^move the primary/, 'location late web -inf: a');
  await expect(site, 'node drain b', 2, /without b, web cannot run anywhere/);
  assert.deepEqual(site.cluster.listRuns('web'), []);
  site.cluster.configure('', ['late']);
  changeAt(site, /^put b/, 'node 2: b attributes standby=off');
  await expect(site, 'node drain b', 2, /another command has ended the standby of b/);
});

test('a drain or a roll that takes the last replica says so, and does not claim that nothing was interrupted', async () => {
  const site = new ProcedureSite();
  for (const line of [
    'node drain a --plan',
    'cluster roll patch -N a --plan',
    'cluster roll patch -N a',
    'node drain a',
  ])
    assert.doesNotMatch(
      await expect(site, line, 0, /without a, the primary of db has no replica/),
      /No service/,
    );
  assert.doesNotMatch(
    await expect(new ProcedureSite(3), 'node drain c', 0, /No service was interrupted/),
    /no replica/,
  );
});

test('a hang-up does not end a switchover', async () => {
  const site = new ProcedureSite();
  site.onLine = line => line.startsWith('move') && assert.ok(process.emit('SIGHUP'));
  await expect(site, 'resource switchover web a', 0, /web is on a/);
});

test('a killed procedure shows as running and then as unfinished, and a colleague gets a warning', async () => {
  for (const line of [
    'resource switchover web a',
    'node drain b',
    'cluster roll --reboot',
    'cluster drill fence b',
  ]) {
    const site = new ProcedureSite();
    const name = `"crm ${line.replace(' --reboot', '')}"`;
    site.onLine = killAt(/^(?:move|put|fence) /);
    await assert.rejects(site.crm(line), /killed/);
    site.onLine = () => undefined;
    assert.deepEqual(site.listShown(), [`${name} is running`]);
    site.cluster.run(50_000);
    assert.deepEqual(site.listShown(), [`${name} is unfinished`]);
    assert.ok((await site.runAsColleague('node online b')).errors.includes(`WARNING: ${name} is unfinished`));
    assert.equal((await site.runAsColleague('node show')).errors, '');
    assert.doesNotMatch(await expect(site, line, 0), /WARNING/);
    assert.deepEqual(site.listShown(), []);
  }
});

test('the property of a procedure that restarts all nodes shows it as unfinished', () => {
  const site = new ProcedureSite();
  site.cluster.configure('property cli-procedure="crm sbd purge"');
  assert.match(
    listProcedures(site.readStatus().cib, 0)[0].details,
    /crm_attribute --delete --name cli-procedure/,
  );
  assert.deepEqual(site.listShown(), ['"crm sbd purge" is unfinished']);
});

test('a continued roll with another command names the hosts that it skips', async () => {
  const site = new ProcedureSite();
  site.host('b').exitStatus = 7;
  await expect(site, 'cluster roll patch', 2);
  assert.doesNotMatch(await expect(site, 'cluster roll patch --continue', 2), /command skips/);
  site.host('b').exitStatus = 0;
  await expect(site, 'cluster roll --reboot other --continue', 0, /skips a, .* -N a /);
});

test('a roll that is interrupted after its command does not run it again with --continue', async () => {
  const site = new ProcedureSite();
  site.onLine = interruptAt(/patched/);
  await expect(site, 'cluster roll patch -N b', 130, /b stays in standby/);
  await expect(site, 'cluster roll other --continue --plan', 0, /skips b,/);
  await expect(site, 'cluster roll patch --continue', 0);
  assert.deepEqual(site.log, ['command b', 'start-cluster b']);
});

test('a roll keeps a standby that a colleague begins on a later node', async () => {
  const site = new ProcedureSite(3);
  site.cluster.configure('', ['db']);
  changeAt(site, /^c \(1 of 3/, 'node 1: a attributes standby=on');
  await expect(site, 'cluster roll patch', 0, /has ended: c, a, b/);
  assert.ok(site.readStatus().nodeByName.get('a').standby);
});

test('a roll stops when it loses another node, and can be given up', async () => {
  const site = new ProcedureSite(3);
  site.onLine = line => line.includes('patched') && (site.cluster.destroy('b') ?? site.cluster.run(20_000));
  await expect(site, 'cluster roll --reboot patch', 2, /b is offline/);
  assert.deepEqual(site.log, ['command c']);
  await expect(site, 'cluster roll --abort', 0, /c stays in standby/);
  await expect(site, 'cluster roll patch', 1, /b is offline/);
});

test('a roll is handed over before the reboot of its host, and recalls a successor that does not begin', async () => {
  const site = new ProcedureSite();
  await expect(site, 'cluster roll --reboot patch -N a', 0, /b continues the roll, and reboots a/);
  assert.deepEqual(site.log.splice(0), ['command a', 'hand-over b', 'reboot a', 'start-cluster a']);
  site.takesRollOver = false;
  await expect(site, 'cluster roll --reboot patch -N a', 3, /No other host/);
  assert.deepEqual(site.log, ['command a', 'hand-over b', 'recall b', 'reboot a']);
});

test('a drill starts the cluster on a broken host once, and does not count as proven', async () => {
  const site = new ProcedureSite();
  site.cluster.configure('', ['db']);
  Object.assign(site.host('b'), { startsAtBoot: false, defect: 'crash' });
  await expect(site, 'cluster drill fence b', 2, /the drill has failed.*keep b offline/s);
  assert.deepEqual(site.log, ['start-cluster b']);
  assert.deepEqual(site.cluster.fenced, ['b', 'b']);
  assert.ok(!isProven(site));
});

test('a drill leaves the host of a crashed primary offline if its start at boot is disabled', async () => {
  const site = new ProcedureSite();
  site.host('b').startsAtBoot = false;
  await expect(site, 'cluster drill cut b', 2, /has passed.*b had the primary of db.*"crm cluster start b"/s);
  assert.ok(!site.log.includes('start-cluster b'));
  assert.ok(isProven(site));
});

for (const [words, startsAtBoot] of [
  ['service web', true],
  ['fence b', true],
  ['fence b', false],
])
  test(`after a failed failover, drill ${words} fails, and the service returns (start at boot: ${startsAtBoot})`, async () => {
    const site = new ProcedureSite();
    site.cluster.configure('', ['db']);
    site.host('a').defect = 'start';
    site.host('b').startsAtBoot = startsAtBoot;
    await expect(site, `cluster drill ${words}`, 2, /the start of web has failed on a/);
    assert.deepEqual(site.cluster.locate('web'), ['b']);
    assert.ok(!isProven(site));
  });

test('a drill checks again after its confirmation', async () => {
  for (const [statements, reason] of [
    ['property maintenance-mode=true', /is in maintenance/],
    ['property stonith-enabled=false', /fencing is disabled/],
    ['primitive power stonith:fence_apc params pcmk_host_list=a', /nothing can fence b/],
    ['primitive late ocf:pacemaker:Dummy; location late-home late 50: b', /has changed since the plan/],
  ]) {
    const site = new ProcedureSite();
    changeAt(site, /^Steps:/, statements);
    await expect(site, 'cluster drill fence b', 1, reason);
    assert.deepEqual(site.cluster.fenced, []);
  }
});

test('a drill does not move back a service that a colleague has moved, or with --stay', async () => {
  const site = new ProcedureSite();
  await expect(site, 'cluster drill service web --stay', 0);
  assert.deepEqual(site.cluster.locate('web'), ['a']);
  changeAt(site, /has passed/, 'location cli-prefer-web web inf: b');
  await expect(site, 'cluster drill service web', 0);
  assert.deepEqual(site.cluster.locate('web'), ['b']);
});

const withBackup = (body: (site: ProcedureSite, line: string) => Promise<unknown>) => () =>
  withTemporaryFolder(async folder => {
    const site = new ProcedureSite();
    site.files.set('a:/var/lib/pacemaker/lrm/secrets/web/passwd', 'swordfish');
    site.host('b').startsAtBoot = false;
    await expect(site, `cluster backup ${join(folder, 'saved')}`, 0);
    await body(site, `cluster restore ${join(folder, 'saved')}`);
  });

test(
  'a restore deletes no object that its plan has not shown',
  withBackup(async (site, line) => {
    changeAt(site, /^Secrets to restore/, 'primitive late ocf:pacemaker:Dummy');
    await expect(site, line, 1, /has changed since the plan/);
    assert.match(site.readConfiguration(), /primitive late/);
  }),
);

test(
  'a restore stops newer resources in their order before it deletes them',
  withBackup(async (site, line) => {
    const { cluster } = site;
    cluster.configure(`primitive disk ocf:pacemaker:Dummy; primitive shop ocf:pacemaker:Dummy meta target-role=Started
    order shop-after-disk Mandatory: disk shop`);
    cluster.durationsMs.set('shop stop', 5000);
    cluster.runs.length = 0;
    cluster.observers.add(() => assert.ok(cluster.locate('disk').length >= cluster.locate('shop').length));
    const before = site.readConfiguration();
    site.onLine = interruptAt(/^stop disk, shop$/);
    await expect(site, line, 130);
    assert.equal(site.readConfiguration(), before);
    await expect(site, line, 0);
    assert.deepEqual(cluster.locate('disk'), []);
    assert.deepEqual(cluster.listRuns('web'), []);
  }),
);

test(
  'a restore is no success if an online node may lack the secrets',
  withBackup((site, line) => {
    site.host('b').hasSsh = false;
    return expect(site, line, 2, /b can get services, but may lack their secrets/);
  }),
);

test(
  'on new hosts, a restore keeps the start at boot, and names the last primary if the agent chooses none',
  withBackup(async (site, line) => {
    site.cluster.configure('node 1: a attributes master-store=-1; node 2: b attributes master-store=-1', [
      'db',
      'web',
      'web-home',
      'power',
    ]);
    for (const name of site.names) {
      site.cluster.node(name).powerOff();
      Object.assign(site.host(name), { isOn: true, isUsed: false, startsAtBoot: name === 'b' });
    }
    const text = await expect(site, line, 2, /db has no primary.*its choice was b/s);
    assert.deepEqual(
      site.names.filter(name => site.host(name).startsAtBoot),
      ['a'],
    );
    await expect(site, /"crm (node attribute .*)"/.exec(text)[1], 0);
    await expect(site, line, 0, /all services that ran at its time run/);
  }),
);
