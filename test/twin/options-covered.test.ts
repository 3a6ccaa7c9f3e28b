import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ACCEPTANCE_OPTIONS } from '../../src/core/model/options/acceptance-options.ts';
import { OPTIONS } from '../../src/core/model/options/registry.ts';
import { loadTopics } from './scenario.ts';

/** Options whose effect no twin run can show, each with the reason. */
const UNOBSERVABLE: Readonly<Record<string, string>> = {
  'dc-version': 'The DC writes it, and each scenario observes that; its value differs by design.',
  'election-timeout': 'It passes only if a controller hangs during an election.',
  'join-integration-timeout':
    'It passes only if a controller hangs during its join, which is a listed difference.',
  'join-finalization-timeout': 'Like join-integration-timeout.',
  'cluster-ipc-limit':
    "It limits the queues of Pacemaker's CIB manager. pacemaker-ts accepts it without an effect.",
  'fencing-watchdog-timeout': 'Lab hosts have no watchdog. test/guests runs it on emulated computers.',
  'fence-remote-without-quorum': "It is new in Pacemaker 3.0.1, which is later than Debian's releases.",
  'early-monitor': 'Pacemaker has no such option. test/lab/executor-options.test.ts runs it.',
  'monitor-retries': 'Like early-monitor.',
  'stop-escalation': 'Like early-monitor.',
  'verify-stop': 'Like early-monitor.',
  'verify-writes': 'Pacemaker has no such option. test/lab/failed-volumes.test.ts runs it.',
  'self-heal': 'Pacemaker has no such option. test/lab/night.test.ts runs it.',
  'check-url': 'Pacemaker has no such option. test/lab/url-check.test.ts runs it.',
  'check-restart': 'Like check-url.',
  'check-timeout': 'Like check-url.',
  'check-address': 'Like check-url.',
  'check-attribute': 'Like check-url.',
  'reset-connections': 'Pacemaker has no such option.',
  'same-files': 'Only the check of a node reads it, which Pacemaker lacks.',
  storage: 'Only the check of a change reads it, which Pacemaker lacks.',
  'needs-calendar': 'Like storage.',
  'may-lose': 'Like storage.',
  ...Object.fromEntries(
    ACCEPTANCE_OPTIONS.map(({ name }) => [name, 'Only the health reads it, which Pacemaker lacks.']),
  ),
  name: 'It is the first word of each operation.',
};

const scenarios = [...(await loadTopics()).values()].flatMap(topic => topic.scenarios);
const words = new Set(
  scenarios.flatMap(({ configuration, steps }) => `${configuration} ${steps}`.split(/[^\w-]+/)),
);
const options = [...OPTIONS.cluster, ...OPTIONS.resource, ...OPTIONS.operation];

test('each cluster option, meta attribute and operation attribute is named by a scenario', () => {
  const missing = options
    .filter(({ name, aliases = [] }) => ![name, ...aliases].some(word => words.has(word)))
    .map(({ name }) => name)
    .filter(name => !Object.hasOwn(UNOBSERVABLE, name));
  assert.deepEqual(missing, []);
});

test('each reason belongs to an option', () => {
  const names = options.map(({ name }) => name);
  assert.deepEqual(
    Object.keys(UNOBSERVABLE).filter(name => !names.includes(name)),
    [],
  );
});
