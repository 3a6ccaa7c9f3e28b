/** Each fault at each step of `crm node add-remote` and `remove-remote`. The transitions of the cluster run on paper. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { Injector, sweepProcedure } from '../../../test/support/hosts/procedure-sweep.ts';
import { SimulatedHosts } from '../../../test/support/hosts/simulated-hosts.ts';
import { createTestSession } from '../../../test/support/hosts/test-session.ts';
import { performCall } from '../../core/cib/perform-call.ts';
import { listProcedures } from '../../core/cib/procedure-records.ts';
import { settle } from '../../core/rehearsal/settle.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { applyChange, formatText } from '../../planning/change.ts';
import { setStandby } from '../../planning/procedures/setup/remote-configuration.ts';
import { hostTime } from '../../system/clock.ts';
import { COROSYNC_CONF } from '../hosts/cluster-hosts.ts';
import { Shell } from '../shell/shell.ts';

const { now } = hostTime();
const START = startOnPaper(
  `node 1: node1
primitive power stonith:fence_apc params pcmk_host_list="node1 far"
primitive far ocf:pacemaker:remote
primitive web ocf:pacemaker:Dummy
location web-far web 50: far`,
  now,
).cib;

const maintain = cib => applyChange(cib, { update: 'property maintenance-mode=true' }, now).cib;
const STATES = { healthy: cib => cib, maintenance: maintain, standby: cib => setStandby(cib, 'far') };
const REPLIES = {
  failed: { ok: false, refusal: 'denied', message: 'Permission denied' },
  unknown: { ok: false, refusal: 'timeout', message: 'Timer expired' },
};

function createHosts(line: string, state: string, injector: Injector, facts = {}, answer = undefined) {
  let cib = STATES[state](START);
  let elapsed = 0;
  const read = () => readClusterStatus({ cib, now });
  const listPlaces = () =>
    read()
      .resourceById.get('web')
      .activeOn.map(({ name }) => name);
  const passTime = () => {
    elapsed += 30_000;
    cib = settle({ cib, now }).status.cib;
  };
  const [unsafeActions, concealments] = [[], []];
  const perform = message => {
    if (message.kind !== 'cib') return { ok: true };
    const [before, places] = [cib, listPlaces()];
    const outcome = performCall(cib, message, { validate: () => [] });
    cib = outcome.cib ?? cib;
    if (cib === before || message.section === 'status') return outcome;
    if (places.includes('far') && /target-role=Stopped/.test(formatText(cib)))
      unsafeActions.push('far was disconnected under web');
    if (listProcedures(cib, now).length === 0) concealments.push('a change has no mark');
    return outcome;
  };
  const request = async message => {
    const step = { label: message.operation, kind: message.operation === 'query' ? 'read' : 'change' };
    return message.section === 'status'
      ? perform(message)
      : injector.pass(step, () => perform(message), REPLIES);
  };
  const hosts = new SimulatedHosts('node1', answer);
  hosts.host('near').outputs = facts;
  hosts.files.set(
    `node1:${COROSYNC_CONF}`,
    'nodelist {\nnode {\nname: node1\n}\nnode {\nname: node2\n}\n}\n',
  );
  const { session, takeOutput, takeErrors } = createTestSession(
    injector.wrapCommands(hosts.runCommand, command => ({
      label: `${command.host}: ${command.operation.kind}`,
      kind: 'read',
    })),
    {
      connect: async () => ({ request, close: () => undefined }),
      clock: { sleep: () => injector.passWait('wait', passTime), elapsedMs: () => elapsed, hostTime },
    },
  );
  session.options.checkFrequency = 'never';
  const inspect = () => {
    passTime();
    const text = formatText(cib);
    const isStandby = text.includes('standby=on');
    const isAddition = line.includes('add');
    const isReached = isAddition
      ? read().nodeByName.get('near')?.online && hosts.host('alice@near').active.has('pacemaker_remote')
      : !/primitive far/.test(text);
    const down = listPlaces().length === 0 ? ['web'] : [];
    return {
      ...{ unsafeActions, concealments, downServices: down, withheldServices: down, fingerprint: text },
      leftovers: isStandby && state !== 'standby' ? ['standby'] : [],
      fencings: read().nodes.flatMap(({ name, unclean }) => (unclean ? name : [])),
      misses: isReached ? [] : ['the goal is missed'],
      changedChoices:
        state === 'standby' && text.includes('standby=off') && injector.injected !== 'online'
          ? ['standby']
          : [],
      brokenPromises: listPlaces().length > 1 ? ['web runs twice'] : [],
    };
  };
  const apply = change => () => {
    if (/primitive far/.test(formatText(cib))) cib = change(cib);
  };
  return {
    run: async () => {
      const ok = await new Shell(session).executeWords(line.split(' '));
      return { status: Number(!ok), output: takeOutput(), errors: takeErrors() };
    },
    inspect,
    events: { maintenance: apply(maintain), online: apply(present => setStandby(present, 'far', 'off')) },
    isRepeatable: true,
  };
}

for (const line of ['node add-remote alice@near', 'node remove-remote -y far']) {
  test(`crm ${line} keeps the rules after each fault`, async () => {
    for (const state of Object.keys(STATES)) {
      const select = (_, position) => Boolean(process.env.FULL_SWEEP) || position % 7 === 0;
      const { result, violations } = await sweepProcedure(
        injector => createHosts(line, state, injector),
        select,
      );
      assert.equal(result.status, Number(state === 'maintenance'), result.errors);
      if (result.status === 0)
        assert.match(result.output, /^(?:near is online as a remote node|far is no longer part)/);
      assert.deepEqual(violations, []);
    }
  });
}

test('add-remote refuses a member, a host without the daemon, and a node under a second name', async () => {
  for (const [words, facts, message] of [
    ['near', { units: 'active corosync' }, /near is a member of a cluster/],
    ['near', { loadState: 'not-found' }, /near has no unit pacemaker_remote/],
    ['far --name other', {}, /far is already the node far/],
  ]) {
    const hosts = createHosts(`node add-remote ${words}`, 'healthy', new Injector(), facts);
    assert.match((await hosts.run()).errors, message);
    assert.equal(hosts.inspect().fingerprint, formatText(START));
  }
});

test('add-remote names the side with certificates, and the members that do not reach the port', async () => {
  const run = async answer =>
    (await createHosts('node add-remote near', 'healthy', new Injector(), undefined, answer).run()).errors;
  assert.match(
    await run((host, { operation }) =>
      host === 'near' && operation.kind === 'read-settings' ? 'PCMK_cert_file=/etc/near.crt' : undefined,
    ),
    /now only near does/,
  );
  const closed = { status: 1, output: '', errors: '' };
  assert.match(
    await run((host, { operation }) =>
      host === 'node2' && operation.kind === 'await-port' ? closed : undefined,
    ),
    /node2 cannot reach port 3121/,
  );
});
