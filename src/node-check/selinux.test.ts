import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CHECK_DOMAINS } from './selinux.ts';

const formatOutput = (label: string, domain: string): string =>
  `label bin/pacemakerd system_u:object_r:${label}:s0\ndomain pacemaker.service system_u:system_r:${domain}:s0-s0:c0.c1023`;

for (const [title, output, expected] of [
  ['a host without SELinux', '', /^$/],
  ["Fedora's types", formatOutput('cluster_exec_t', 'cluster_t'), /^$/],
  ["Debian's types", formatOutput('pacemaker_exec_t', 'pacemaker_t'), /^$/],
  ['a stopped daemon', 'domain pacemaker.service', /^$/],
  [
    'a lost label',
    formatOutput('lib_t', 'cluster_t'),
    /^.*\(bin\/pacemakerd has lib_t\).*selinux-module install.*$/,
  ],
  [
    'a start before the labels',
    formatOutput('cluster_exec_t', 'init_t'),
    /^.*\(pacemaker.service has init_t\).*restart.*$/,
  ],
])
  test(`the check of SELinux judges ${title}`, () =>
    assert.match(CHECK_DOMAINS.read(output).join('\n'), expected));
