/** The cluster manager on a host. These scripts use only commands that Pacemaker has, too. */

import { quoteForShell } from '../../../system/ssh/host-command.ts';

export const CIB_SCRIPTS = {
  'read-cib': () => ({ script: 'cibadmin --query' }),
  /** Reads the file if the cluster does not run. */
  'read-last-cib': () => ({
    script: 'timeout 10 cibadmin --query 2>/dev/null || cat /var/lib/pacemaker/cib/cib.xml',
  }),
  'read-quorum': () => ({ script: 'crm_node --quorum' }),
  /** `verb`: an operation of the CIB. */
  mark: ({ verb, xml }: { verb: string; xml: string }) => ({
    script: `cibadmin --${verb} --scope status --xml-text ${quoteForShell(xml)}`,
    timeoutSeconds: 10,
  }),
  'delete-node': ({ name }: { name: string }) => ({
    script: `crm_node --force --remove ${quoteForShell(name)}`,
    timeoutSeconds: 120,
  }),
  'set-resource-defaults': ({ values }: { values: Readonly<Record<string, string>> }) => {
    // The set has the name that `configure rsc_defaults` uses, so that a later value replaces this one.
    const commands = Object.entries(values).map(
      ([name, value]) =>
        `crm_attribute --type rsc_defaults --set-name rsc-options --name ${name} --update ${value}`,
    );
    return { script: commands.join(' && '), timeoutSeconds: 60 };
  },
};
