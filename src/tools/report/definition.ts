import { defineCommand } from '../shared/command-line.ts';
import { COMMON_OPTIONS, OUTPUT_GROUP } from '../shared/tool.ts';

function ignoredOption(takes: 'nothing' | 'value', short?: string) {
  return { ...(short === undefined ? {} : { short }), takes, help: 'Ignored', hidden: true } as const;
}

export const definition = defineCommand({
  name: 'crm_report',
  summary: 'crm_report - collect logs, configuration and status of all nodes in one archive',
  operands: '[DEST]',
  groups: OUTPUT_GROUP,
  options: {
    ...COMMON_OPTIONS,
    version: { ...COMMON_OPTIONS.version, aliases: ['v'] },
    features: { takes: 'nothing', help: 'Show the version and the supported features, and exit' },
    from: {
      short: 'f',
      takes: 'value',
      valueName: 'TIME',
      help: 'Time before the problems began, as "YYYY-MM-DD HH:MM:SS", "HH:MM" or "YYYY-MM-DD" (required)',
    },
    to: { short: 't', takes: 'value', valueName: 'TIME', help: 'Time after the problems (default: now)' },
    nodes: {
      short: 'n',
      takes: 'values',
      valueName: 'NODES',
      help: 'Names of the nodes, such as "a b" (default: all nodes of the cluster; can be repeated)',
      aliases: ['node'],
    },
    'single-node': { short: 'S', takes: 'nothing', help: 'Collect only the files of this node' },
    logfile: {
      short: 'l',
      takes: 'values',
      valueName: 'FILE',
      help: 'Also collect this log file (can be repeated)',
    },
    mask: {
      short: 'p',
      takes: 'values',
      valueName: 'PATTERN',
      help: 'Also mask the values of variables with such a name (default: passwords, tokens and keys; can be repeated)',
    },
    pattern: {
      short: 'L',
      takes: 'values',
      valueName: 'PATTERN',
      help: 'Also list log lines that match this expression in the analysis (can be repeated)',
    },
    user: { short: 'u', takes: 'value', help: 'User for ssh (default: root)' },
    rsh: {
      short: 'e',
      takes: 'value',
      valueName: 'COMMAND',
      help: 'Command that runs commands on other nodes (default: ssh)',
    },
    'as-directory': {
      short: 'd',
      takes: 'nothing',
      help: 'Leave the result in a folder instead of an archive',
    },
    dest: {
      takes: 'value',
      valueName: 'DEST',
      help: 'Name of the result (default: pcmk-DATE in the home directory)',
    },
    cts: ignoredOption('value', 'T'),
    'cts-log': ignoredOption('value'),
    cluster: ignoredOption('value', 'c'),
    corosync: ignoredOption('nothing', 'C'),
    'max-depth': ignoredOption('value', 'D'),
    'no-search': ignoredOption('nothing', 'M'),
    'sos-mode': ignoredOption('nothing'),
    compatible: ignoredOption('nothing', 's'),
  },
  notes: `The other nodes must be reachable over ssh without a password. A node that does not answer is left out.

Examples:

  crm_report --from "2026-12-14 13:05:00" unexplained-failure
  crm_report --from 13:05 --to 13:12 brief-outage`,
});
