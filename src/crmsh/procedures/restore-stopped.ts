/** A restore on hosts that have a stopped cluster with resources. It replaces the same configuration as one on the running cluster. */

import { findValue, parseDocument } from '../../core/corosync/document.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { parseXml } from '../../core/xml/parse.ts';
import { restoreConfiguration } from '../../planning/procedures/restore/restore.ts';
import { admitChange } from '../cib/admit.ts';
import { runOperation } from '../hosts/operations.ts';
import type { Session } from '../session/session.ts';
import type { Installation } from './restore-hosts.ts';

/** Returns whether the backup may replace that cluster, if there is one. Prints the errors. */
export async function admitReplacement(
  session: Session,
  { hosts, usedHosts, corosync }: Installation,
  saved: XmlElement,
): Promise<boolean> {
  const used = hosts.filter(({ name }) => usedHosts.includes(name));
  const [member] = used;
  if (member === undefined) return true;

  // The backup of the test cluster must not erase the production cluster, whose hosts have the same names.
  for (const { name: host, facts } of used) {
    const name = findValue(parseDocument(facts.configuration).document, 'totem.cluster_name');
    if (name !== undefined && name !== findValue(corosync, 'totem.cluster_name'))
      return session.error(
        `${host} has the other cluster ${name} with resources, and only --erase deletes it; nothing was changed`,
      );
  }

  // A damaged CIB is a reason for a restore.
  const stored = parseXml((await runOperation(session, member, { kind: 'read-last-cib' })).output);
  if (!stored.ok) return true;

  // No node answers an inspection.
  const { cib: after } = restoreConfiguration(stored.root, saved);
  const change = { before: stored.root, after, isFromText: true, inspect: async () => [] };
  return (await admitChange(session, change, { isConfirmed: true })) !== undefined;
}
