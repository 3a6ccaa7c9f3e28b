/** Setting an option to the default that its help prints changes nothing. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readOptions } from '../../src/core/daemons/controller/options.ts';
import { getActionLimit, getDelayRange } from '../../src/core/daemons/fencer/device.ts';
import { readAgentAction, shouldRetry } from '../../src/core/model/fence-parameters.ts';
import { OPTIONS } from '../../src/core/model/options/registry.ts';
import { attribute, child, element, walk, withChildren } from '../../src/core/xml/element.ts';
import { generateCib, schedulePlan } from '../support/data/random-cib/random-cib.ts';

const SEEDS = 15;

const listDefaults = (scope, exceptions = []) =>
  OPTIONS[scope].filter(option => option.default !== undefined && !exceptions.includes(option.name));

/** Adds a set that each other set overrides. */
function addValues(cib, sectionName, setName, values) {
  const configuration = child(cib, 'configuration');
  const section = child(configuration, sectionName) ?? element(sectionName);
  const pairs = values.map(([name, value]) =>
    element('nvpair', { id: `printed-${sectionName}-${name}`, name, value }),
  );
  const set = element(setName, { id: `printed-${sectionName}`, score: '-INFINITY' }, pairs);
  const sections = configuration.children.filter(part => part !== section);
  const changed = withChildren(configuration, [
    ...sections,
    withChildren(section, [...section.children, set]),
  ]);
  return withChildren(
    cib,
    cib.children.map(part => (part === configuration ? changed : part)),
  );
}

/** Skips an option that the CIB has under an older name, which the present name would override. */
function addDefaults(cib, sectionName, setName, options) {
  const names = new Set([...walk(cib)].map(part => attribute(part, 'name')));
  const unset = options.filter(({ aliases = [] }) => !aliases.some(alias => names.has(alias)));
  return addValues(
    cib,
    sectionName,
    setName,
    unset.map(option => [option.name, option.default]),
  );
}

function describeDecisions(cib) {
  const { drawing, scores, graph } = schedulePlan(cib);
  const timeouts = graph.synapses.flatMap(({ actions }) =>
    actions.map(({ attributes }) => new Map(attributes).get('CRM_meta_timeout')),
  );
  return { drawing, scores, timeouts, settings: graph.settings };
}

const EMPTY_CIB = element('cib', {}, [element('configuration')]);
const readControllerOptions = cib => readOptions(cib, { now: 0 });

test('the controller and the scheduler read the printed default of each cluster option', () => {
  const cib = addDefaults(EMPTY_CIB, 'crm_config', 'cluster_property_set', listDefaults('cluster'));
  assert.deepEqual(readControllerOptions(cib), readControllerOptions(EMPTY_CIB));
  const readSchedulerOptions = source => ({ ...schedulePlan(source).status.options, values: undefined });
  assert.deepEqual(readSchedulerOptions(cib), readSchedulerOptions(EMPTY_CIB));
});

for (const [scope, sectionName, setName, exceptions] of [
  ['cluster', 'crm_config', 'cluster_property_set', []],
  // The help of `ordered` names the other default of groups.
  ['resource', 'rsc_defaults', 'meta_attributes', ['ordered']],
  // Each operation has an interval of its own.
  ['operation', 'op_defaults', 'meta_attributes', ['interval']],
]) {
  test(`the printed defaults of the ${scope} options change no decision`, () => {
    for (let seed = 0; seed < SEEDS; seed += 1) {
      const cib = generateCib(seed);
      const changed = addDefaults(cib, sectionName, setName, listDefaults(scope, exceptions));
      assert.deepEqual(describeDecisions(changed), describeDecisions(cib), `seed ${seed}`);
    }
  });
}

test('the fencer uses the printed defaults of a fence device', () => {
  const describeDevice = parameters => ({
    limit: getActionLimit({ parameters }),
    delay: getDelayRange({ parameters }, 'node1'),
    actions: ['reboot', 'off', 'on', 'list', 'monitor', 'status'].map(action => [
      readAgentAction(parameters, action),
      [1, 2, 3].map(tries =>
        shouldRetry(parameters, action, { tries, status: 0, elapsed: 0, timeout: 60_000 }),
      ),
    ]),
  });
  const printed = Object.fromEntries(
    listDefaults('fence-device').map(option => [option.name, option.default]),
  );
  assert.deepEqual(describeDevice(printed), describeDevice({}));
});

test('a choice in capital letters has the effect of that choice', () => {
  const values = [
    ['fencing-action', 'OFF'],
    ['fencing-reaction', 'Panic'],
    ['no-quorum-policy', 'Ignore'],
  ];
  const cib = addValues(EMPTY_CIB, 'crm_config', 'cluster_property_set', values);
  const { fencingReaction, ignoresQuorum } = readControllerOptions(cib);
  const { fencingAction, noQuorumPolicy } = schedulePlan(cib).status.options;
  assert.deepEqual(
    [fencingAction, fencingReaction, noQuorumPolicy, ignoresQuorum],
    ['off', 'panic', 'ignore', true],
  );
});
