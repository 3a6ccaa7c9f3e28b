/** Corosync reads its file only at a start or a reload, so a mistake in it shows at the next boot. */

import { formatList } from '../core/base/text.ts';
import { findSections, findValue, parseDocument } from '../core/corosync/document.ts';
import { type FactsOf, probeText } from '../observation/observe.ts';
import { selectProbes } from '../observation/probes.ts';
import { readShellFile } from '../system/ssh/shell-files.ts';

export const COROSYNC_PROBES = {
  ...selectProbes('configuration'),
  refusal: probeText(readShellFile('node-check/scripts/corosync-refusal.sh')),
  loadedValues: probeText(
    "timeout 10 corosync-cmapctl totem. quorum. nodelist.node. | grep -v '^totem.key '",
  ),
};

/** Corosync has these only if its file had them. */
const PLAIN_KEYS = [
  ...['cluster_name', 'token', 'token_coefficient', 'consensus', 'join', 'link_mode'].map(
    key => `totem.${key}`,
  ),
  ...['provider', 'two_node', 'last_man_standing', 'device.model', 'device.net.host'].map(
    key => `quorum.${key}`,
  ),
];
/** Corosync can add these itself. */
const DERIVED_KEYS = [
  'totem.transport',
  'totem.crypto_cipher',
  'totem.crypto_hash',
  'quorum.wait_for_all',
  'quorum.auto_tie_breaker',
];
const NODE_KEYS = ['name', 'quorum_votes', ...Array.from({ length: 8 }, (_, link) => `ring${link}_addr`)];

function listUnloadedKeys(configuration: string, output: string): readonly string[] {
  const { document } = parseDocument(configuration);
  const loaded = new Map(
    [...output.matchAll(/^(\S+) \(\w+\) = (.*)$/gm)].map(([, key = '', value]) => [key, value]),
  );
  if (loaded.size === 0) return [];
  const keys = [...PLAIN_KEYS, ...DERIVED_KEYS.filter(key => findValue(document, key) !== undefined)];
  const prefixes = new Set([...loaded.keys()].flatMap(key => /^nodelist\.node\.\d+\./.exec(key)?.[0] ?? []));
  const [written, running] = [
    findSections(document, 'nodelist.node').map(node => NODE_KEYS.map(key => findValue(node, key))),
    [...prefixes].map(prefix => NODE_KEYS.map(key => loaded.get(prefix + key))),
  ].map(nodes => nodes.map(String).sort().join('\n'));
  // A switch that is off is the same as none.
  const differs = (key: string): boolean => (findValue(document, key) ?? '0') !== (loaded.get(key) ?? '0');
  return [...keys.filter(differs), ...(written === running ? [] : ['nodelist'])];
}

export const findCorosyncRefusal = ({ refusal }: FactsOf<typeof COROSYNC_PROBES>): readonly string[] =>
  refusal === ''
    ? []
    : [
        `Corosync would not start again, because "corosync -t" refuses corosync.conf: ${refusal.replace(/^.*?\[MAIN *\] /, '')}`,
      ];

export function findUnloadedValues({
  configuration,
  refusal,
  loadedValues,
}: FactsOf<typeof COROSYNC_PROBES>): readonly string[] {
  const keys = refusal === '' ? listUnloadedKeys(configuration, loadedValues) : [];
  return keys.length === 0
    ? []
    : [
        `Corosync runs with other values than corosync.conf has (${formatList(keys)}), so a boot changes them; correct the file, or reload or restart Corosync`,
      ];
}
