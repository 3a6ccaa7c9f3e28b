import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ROOT, readFile } from '../manual/pages.ts';
import { createTestFolder } from '../support/hosts/test-folder.ts';

const PROMTOOL = '/usr/bin/promtool';
const RULES = 'docs/examples/prometheus-rules.yml';

type Metrics = Readonly<Record<string, number>>;

const WELL: Metrics = {
  up: 1,
  pacemaker_up: 1,
  pacemaker_quorate: 1,
  pacemaker_healthy: 1,
  pacemaker_resource_serving: 1,
};
const STOPPED: Metrics = { up: 1, pacemaker_up: 0, pacemaker_healthy: 0 };
const OFF: Metrics = { up: 0 };

/** The metrics of each host after minute 20, and the alerts that fire. Before, all hosts are well. */
const SITUATIONS: Readonly<Record<string, readonly [hosts: readonly Metrics[], ...alerts: string[]]>> = {
  'all is well': [[WELL, WELL]],
  'one daemon is stopped': [[STOPPED, WELL], 'Down', 'NotWell'],
  'all daemons are stopped': [[STOPPED, STOPPED], 'ClusterDown', 'Down', 'NotWell'],
  'one host is off': [[OFF, WELL], 'HostUnreachable'],
  'all hosts are off': [[OFF, OFF], 'ClusterDown', 'HostUnreachable'],
  'one of two clusters is off': [[OFF, OFF, WELL, WELL], 'ClusterDown', 'HostUnreachable'],
  'the job is deleted': [[{}, {}], 'NotMonitored'],
  'a node has no quorum': [[{ ...WELL, pacemaker_quorate: 0 }], 'WithoutQuorum'],
  'a service is down': [[{ ...WELL, pacemaker_resource_down: 1 }], 'ResourceDown'],
  'a service is not serving': [[{ ...WELL, pacemaker_resource_serving: 0 }], 'ResourceNotServing'],
  'a service is not checked': [
    [{ ...WELL, 'pacemaker_problem kind="not-checked"': 1 }],
    'ResourceNotChecked',
  ],
  'a node is lost': [[{ ...WELL, 'pacemaker_node_state state="lost"': 1 }], 'NodeNotFenced'],
  'a service is pinned': [[{ ...WELL, pacemaker_single_point_of_failure: 1 }]],
  'no node is spare': [[{ ...WELL, 'pacemaker_problem kind="no-failover"': 1 }], 'SinglePointOfFailure'],
  'fencing is disabled': [[{ ...WELL, 'pacemaker_problem kind="fencing-disabled"': 1 }], 'FencingDisabled'],
  'a check has not run': [
    [{ ...WELL, 'pacemaker_warning kind="unchecked",severity="attention"': 1 }],
    'Weakness',
  ],
  'a weakness is a note': [[{ ...WELL, 'pacemaker_problem kind="no-monitor",severity="note"': 1 }]],
  'a vote is missing': [
    [{ ...WELL, 'pacemaker_warning kind="missing-vote",severity="attention"': 1 }],
    'Weakness',
  ],
};

/** Each two hosts are a cluster. */
const listSeries = (metrics: Metrics, i: number) =>
  Object.keys({ ...WELL, ...metrics }).map(key => {
    const [name, label = ''] = key.split(' ');
    return {
      series: `${name}{job="${i < 2 ? 'pacemaker' : 'pacemaker-west'}",instance="node${i}:7631",${label}}`,
      values: `${WELL[key] ?? 0}+0x20 ${key in metrics ? `${metrics[key]}+0x70` : 'stale'}`,
    };
  });

const expectAlerts = (minute: number, alerts: readonly string[]) => ({
  expr: 'max by (alertname) (ALERTS{alertstate="firing"})',
  eval_time: `${minute}m`,
  exp_samples: alerts.map(name => ({ labels: `{alertname="Pacemaker${name}"}`, value: 1 })),
});

test('each situation fires its alerts and no others, but not at its first scrape', {
  skip: !existsSync(PROMTOOL) && `${PROMTOOL} is not installed`,
}, context => {
  const tests = Object.entries(SITUATIONS).map(([name, [hosts, ...alerts]]) => ({
    name,
    interval: '1m',
    input_series: hosts.flatMap(listSeries),
    promql_expr_test: [expectAlerts(21, []), expectAlerts(85, alerts)],
  }));
  const file = join(createTestFolder(context), 'test.yml');
  writeFileSync(file, JSON.stringify({ rule_files: [join(ROOT, RULES)], tests }));
  const { status, stdout, stderr } = spawnSync(PROMTOOL, ['test', 'rules', file], { encoding: 'utf8' });
  assert.equal(status, 0, stdout + stderr);
});

test('each alert has a situation', () => {
  const tested = Object.values(SITUATIONS).flatMap(([, ...alerts]) => alerts);
  assert.deepEqual(new Set(readFile(RULES).match(/(?<=alert: Pacemaker)\w+/g)), new Set(tested));
});
