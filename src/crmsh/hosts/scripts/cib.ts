/** The cluster manager on a host. These scripts use only commands that Pacemaker has, too. */

import { unreachable } from '../../../core/base/assert.ts';
import { NEW_LIMIT } from '../../../core/cib/access/limit.ts';
import { element, type XmlElement } from '../../../core/xml/element.ts';
import { formatXml } from '../../../core/xml/format.ts';
import type { CibEdit } from '../../../planning/procedures/setup/operations.ts';
import { quoteForShell, quoteIfNeeded } from '../../../system/ssh/host-command.ts';
import { readScript } from './script-files.ts';

export const HOLD_PREFIX = 'takeover-hold-';

const IDLE_TIMEOUT_SECONDS = 300;

function formatEdit(edit: CibEdit): string {
  switch (edit.kind) {
    case 'property':
      return `crm_attribute --type crm_config --name ${edit.name} ${edit.value === undefined ? '--delete' : `--update ${quoteIfNeeded(edit.value)}`}`;
    case 'parameter': {
      const { id, name, value } = edit;
      const change =
        value === undefined
          ? `--delete-parameter ${name}`
          : `--set-parameter ${name} --parameter-value ${quoteForShell(value)}`;
      return `crm_resource --resource ${quoteForShell(id)} ${change}`;
    }
    case 'attribute':
    case 'remote-attribute': {
      // `attrd_updater` of Pacemaker treats each name as that of a cluster node.
      const program = edit.kind === 'attribute' ? 'attrd_updater' : 'crm_attribute --lifetime reboot';
      const [node, name, value] = [edit.node, edit.name, edit.value].map(quoteForShell);
      return `${program} --node ${node} --name ${name} --update ${value}`;
    }
    case 'status':
      return `cibadmin --modify --allow-create --scope status --xml-text ${quoteForShell(edit.xml)}`;
    case 'create-disk-device':
      return `cibadmin --create --scope resources --xml-text '<primitive id="${edit.id}" class="stonith" type="fence_sbd"/>'`;
    case 'delete-resource':
      return `crm --force configure delete ${quoteIfNeeded(edit.id)}`;
    case 'delete-record':
      return `rm -f ${edit.path}`;
    case 'release-holds':
      // Succeeds also without a match.
      return `cibadmin --delete-all --force --xpath "//meta_attributes[starts-with(@id,'${HOLD_PREFIX}')]"`;
    case 'settle':
      return `crm_resource --wait --timeout=${IDLE_TIMEOUT_SECONDS}`;
    default:
      return unreachable(edit);
  }
}

function createStandby(id: string): XmlElement {
  const pair = element('nvpair', { id: `status-${id}-standby`, name: 'standby', value: 'on' });
  const set = element('instance_attributes', { id: `status-${id}` }, [pair]);
  return element('node_state', { id }, [element('transient_attributes', { id }, [set])]);
}

export const CIB_SCRIPTS = {
  'read-cib': () => ({ script: 'cibadmin --query' }),
  /** Reads the file if the cluster does not run. */
  'read-last-cib': () => ({
    script: 'timeout 10 cibadmin --query 2>/dev/null || cat /var/lib/pacemaker/cib/cib.xml',
  }),
  /** Prints 1 or 0, and then `no DC` before the first election. */
  'read-quorum': () => ({
    script: `crm_node --quorum && { cibadmin --query --no-children | grep -q ' dc-uuid=' || echo 'no DC'; }`,
  }),
  /** `verb`: an operation of the CIB. */
  mark: ({ verb, xml }: { verb: string; xml: string }) => ({
    script: `cibadmin --${verb} --scope status --xml-text ${quoteForShell(xml)}`,
    timeoutSeconds: 10,
  }),
  'begin-standby': ({ nodeIds }: { nodeIds: readonly string[] }) => ({
    script: formatEdit({ kind: 'status', xml: formatXml(element('status', {}, nodeIds.map(createStandby))) }),
    timeoutSeconds: 10,
  }),
  'end-standby': ({ names }: { names: readonly string[] }) => ({
    script: names
      .map(name => `crm_attribute --lifetime reboot --node ${quoteForShell(name)} --name standby --delete`)
      .join(' && '),
  }),
  'delete-node': ({ name }: { name: string }) => ({
    script: `crm_node --force --remove ${quoteForShell(name)}`,
    timeoutSeconds: 120,
  }),
  /** The limit comes first: a repeated `init` takes the defaults of resources for the sign that both exist. */
  'set-defaults': ({ values }: { values: Readonly<Record<string, string>> }) => {
    const acls = quoteForShell(formatXml(element('acls', {}, [NEW_LIMIT])));
    const limit = `cibadmin --modify --allow-create --scope acls --xml-text ${acls}`;

    // The set has the name that `configure rsc_defaults` uses, so that a later value replaces this one.
    const commands = Object.entries(values).map(
      ([name, value]) =>
        `crm_attribute --type rsc_defaults --set-name rsc-options --name ${name} --update ${value}`,
    );
    return { script: [limit, ...commands].join(' && '), timeoutSeconds: 60 };
  },
  'read-status': () => ({ script: 'crm_mon -1 --output-as=xml' }),
  /** Prints the report of `crm_simulate` on the end of the maintenance mode. */
  'simulate-end': () => ({ script: readScript('simulate-end') }),
  /** Ends at the first edit that fails. */
  'edit-cib': ({ edits }: { edits: readonly CibEdit[] }) => ({
    script: ['set -e', ...edits.map(formatEdit)].join('\n'),
    timeoutSeconds: IDLE_TIMEOUT_SECONDS + 10,
  }),
  'hold-resources': ({ xml }: { xml: string }) => ({
    script: 'cibadmin --modify --allow-create --scope resources --xml-pipe',
    input: xml,
    timeoutSeconds: IDLE_TIMEOUT_SECONDS + 10,
  }),
};
