import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startOnPaper } from '../../test/support/clusters/paper-cluster.ts';
import { findUnlimitedMembers, GROUP_MEMBERS } from './group-members.ts';

const judge = (members: readonly string[], text = '') =>
  findUnlimitedMembers(members, startOnPaper(`node 1: node1\n${text}`, 0));

test('the members of haclient include the accounts that have it as their first group', () => {
  const output = 'haclient:x:115:nagios,alice\nroot:0\nhacluster:115\nzabbix:115\nalice:1000\n';
  assert.deepEqual(GROUP_MEMBERS.read(output), ['nagios', 'alice', 'hacluster', 'zabbix']);
  assert.deepEqual(GROUP_MEMBERS.read(''), []);
});

test('members of haclient are named only while nothing limits them', () => {
  assert.match(judge(['hacluster', 'nagios']).join(), /lets nagios change .* role haclient-limit read/);
  assert.deepEqual(judge(['hacluster', 'root']), []);
  assert.deepEqual(judge(['nagios'], 'role haclient-limit read xpath:/cib'), []);
  assert.deepEqual(judge(['nagios'], 'property enable-acl=true'), []);
});
