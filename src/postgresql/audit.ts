/** What the set-up and the health check on a host, beyond the state of its copy. It changes nothing. */

import { readOwnEntry } from '../agents/addresses.ts';
import { findRestoreCommand } from './archive-commands.ts';
import { readClusterFile } from './cluster-file.ts';
import type { SettingsReader } from './configured-settings.ts';
import { hasUsableData } from './data-folder.ts';
import { listMisreadLines, readServerEnvironment, selectUnsaved } from './environment.ts';
import { lacksRoleInclude } from './hand-start.ts';
import type { Instance } from './instance.ts';
import { auditSettings } from './settings-audit.ts';
import { unlessUnreadable } from './settings-file.ts';
import type { Audit } from './setup-messages.ts';
import { listMissingTablespaces } from './tablespaces.ts';
import { findVariables, listStarters } from './units.ts';
import { listUnloggedTables } from './unlogged-tables.ts';

export function auditHost(instance: Instance, readSetting: SettingsReader): Audit {
  const starters = listStarters(instance);
  const settings = auditSettings(instance, readSetting);
  return {
    ...settings,
    starters,
    unsavedVariables: Object.keys(selectUnsaved(instance, findVariables(instance, starters))),
    unloggedTables: listUnloggedTables(instance),
    missingTablespaces: hasUsableData(instance) ? listMissingTablespaces(instance) : [],
    lacksRoleInclude: lacksRoleInclude(instance),
    cannotReadArchive: settings.archives && !unlessUnreadable(() => findRestoreCommand(instance)),
    variables: settings.archives ? Object.keys(readServerEnvironment(instance)) : [],
    misreadLines: listMisreadLines(instance),
    clusterSettings: readClusterFile(instance),
    address: readOwnEntry()?.address,
  };
}
