/** A service on a remote node is changed or deleted before its next holder has run an action of it. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createAttributeSet } from '../../core/status/configuration/connection-element.ts';
import { element } from '../../core/xml/element.ts';
import { createObject } from '../clients.ts';
import { Checker } from '../world/checker.ts';
import { injectFault, type Scene } from './faults.ts';
import { withRemote } from './operations.ts';
import { type Injection, runTrial } from './trial.ts';

const LAYOUT =
  withRemote(`primitive ip ocf:sim:Service params $id=ip-params setting=old op monitor interval=10s
location at-ip ip 500: r1\nlocation next r1 50: n3\n`);

const change = ({ cluster }: Scene): void =>
  cluster.request(
    createObject(
      'resources',
      element('primitive', { id: 'ip' }, [
        createAttributeSet('instance_attributes', 'ip-params', [['setting', 'new']]),
      ]),
    ),
  );

function remove({ cluster }: Scene): void {
  for (const xpath of ['//rsc_location[@rsc="ip"]', '//primitive[@id="ip"]'])
    cluster.request({ kind: 'cib', operation: 'delete', xpath });
}

/** Returns the actions of `ip` on r1 that do not recur, each with its parameter. */
function listCalls(begin: (scene: Scene) => void, injections: readonly Injection[]): string {
  const calls: string[] = [];
  const observer = new Checker();
  observer.actionStarted = ({ node, service, action, parameters }) => {
    if (node === 'r1' && service === 'ip' && Number(parameters.CRM_meta_interval ?? 0) === 0)
      calls.push(`${action} ${parameters.setting}`);
  };
  const observe = (scene: Scene): void => {
    scene.cluster.addChecker(observer);
    begin(scene);
  };
  const { violation, missed } = runTrial({ ...LAYOUT, stops: ['ip'], begin: observe }, injections);
  assert.deepEqual([violation, missed], [undefined, []]);
  return calls.join(', ');
}

const loseHolder = (scene: Scene): void => injectFault(scene, 'power:n2');

const SITUATIONS: Readonly<Record<string, readonly [(scene: Scene) => void, string]>> = {
  'during a handover': [({ cluster }) => cluster.move('r1', 'n3'), 'begin migrate_from r1 n3'],
  'after the loss of the holder': [loseHolder, 'fence n2'],
  "after the end of the holder's executor": [scene => injectFault(scene, 'executor:n2'), 'begin start r1 n2'],
  'after the loss of the holder and a restart of all pacemakerd': [
    scene => {
      loseHolder(scene);
      injectFault(scene, 'reload-all');
    },
    'fence n2',
  ],
  'after a reboot of the next holder': [
    scene => {
      injectFault(scene, 'power:n3');
      scene.cluster.after(60_000, () => loseHolder(scene));
    },
    'fence n2',
  ],
};

for (const [title, [begin, step]] of Object.entries(SITUATIONS)) {
  test(`a service that is changed ${title} is probed and stopped with its old parameters`, () => {
    assert.match(listCalls(begin, [[step, change]]), /^(monitor old, )?stop old, (monitor old, )?start new$/);
  });

  test(`a service that is deleted ${title} is stopped with its parameters`, () => {
    assert.match(listCalls(begin, [[step, remove]]), /^(monitor old, )?stop old$/);
  });
}
