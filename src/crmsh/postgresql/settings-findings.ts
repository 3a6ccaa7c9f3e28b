/** The findings of the set-up and the health on the settings of the hosts: names and places, but never a value. */
import { formatList } from '../../core/base/text.ts';
import type { Audit } from '../../postgresql/setup-messages.ts';

export interface Audited {
  readonly name: string;
  readonly audit?: Audit | undefined;
}

export const describeRefusedRules = ({ audit }: Audited): readonly string[] =>
  (audit?.refusedRules ?? []).map(
    place =>
      `${place} is no valid login rule, so the server would not start again; the view pg_hba_file_rules has the error`,
  );

/** The settings of one host that do not have the effect that a person expects. */
export function listSettingWarnings(copy: Audited): readonly string[] {
  const { hasSlotName, logsIntoData, misreadLines = [] } = copy.audit ?? {};
  return [
    ...describeRefusedRules(copy),
    ...(hasSlotName
      ? ['primary_slot_name has no effect, because the agent chooses the slots of the standbys; delete it']
      : []),
    ...(logsIntoData
      ? [
          'log_directory is inside the data folder, so a rewind after a crash replaces the log of that crash; name a folder outside of it',
        ]
      : []),
    ...misreadLines.map(place => `${place} is not read as it is written; use the form NAME = 'value'`),
  ];
}

/** The names whose digests differ, by a text such as `a, b and c`. A host without that field takes no part. */
function findDifferences(
  copies: readonly Audited[],
  field: 'settings' | 'furtherSettings' | 'loginRules',
): readonly { readonly name: string; readonly hosts: string }[] {
  const compared = copies.flatMap(({ name, audit }) => {
    const digests = new Map(Object.entries(audit?.[field] ?? {}));
    return digests.size === 0 ? [] : { host: name, digests };
  });
  return [...new Set(compared.flatMap(({ digests }) => [...digests.keys()]))].flatMap(name => {
    const groups = [...Map.groupBy(compared, ({ digests }) => digests.get(name)).values()];
    const hosts = groups.map(group => group.map(({ host }) => host).join(', ')).join(' and ');
    return groups.length === 1 ? [] : { name, hosts };
  });
}

/** A login and a unit set these in their own ways. */
const OF_ACCOUNT = ['HOME', 'PATH', 'USER', 'LOGNAME'];

function compareVariables(copies: readonly Audited[]): readonly string[] {
  const audits = copies.flatMap(({ name, audit }) =>
    audit === undefined || Object.keys(audit.settings).length === 0 ? [] : { name, ...audit },
  );
  const allVariables = new Set(audits.flatMap(({ variables }) => variables));
  return audits.flatMap(({ name, variables }) => {
    const missing = [...allVariables].filter(other => ![...variables, ...OF_ACCOUNT].includes(other));
    if (missing.length === 0) return [];
    return `${name} lacks variables of another node, which archive_command may need: ${formatList(missing)}`;
  });
}

/** The differences with which a failover ends the archiving, or shuts clients out. */
export const compareSettings = (copies: readonly Audited[]): readonly string[] => [
  ...findDifferences(copies, 'settings').map(
    ({ name, hosts }) => `${name} differs between ${hosts}, so a failover changes it; set it on each node`,
  ),
  ...findDifferences(copies, 'loginRules').map(
    ({ name, hosts }) =>
      `the rules of ${name} differ between ${hosts}, so a failover can shut clients out; give each node the same ones, in the same order`,
  ),
  ...compareVariables(copies),
];

/** These differences can be intended. */
export const compareFurtherSettings = (copies: readonly Audited[]): readonly string[] =>
  [...Map.groupBy(findDifferences(copies, 'furtherSettings'), ({ hosts }) => hosts)].map(
    ([hosts, differences]) =>
      `settings differ between ${hosts}: ${differences.map(({ name }) => name).join(', ')}; those in a file local.conf are not compared`,
  );
