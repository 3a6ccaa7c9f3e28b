/** What the set-up and the health check on a host, beyond the state of its copy. It changes nothing. */
import { findRestoreCommand } from './archive-commands.ts';
import { hasUsableData } from './data-folder.ts';
import { listMisreadLines, readServerEnvironment, selectUnsaved } from './environment.ts';
import { lacksRoleInclude } from './hand-start.ts';
import type { Instance } from './instance.ts';
import { readOwnEntry } from './own-address.ts';
import { auditSettings, type SettingsAudit } from './settings-audit.ts';
import { unlessUnreadable } from './settings-file.ts';
import { listMissingTablespaces } from './tablespaces.ts';
import { findVariables, listStarters, type Starter } from './units.ts';
import { listUnloggedTables } from './unlogged-tables.ts';

export interface Audit extends SettingsAudit {
  readonly starters: readonly Starter[];
  /** The shell of 0.7.0 fails without this list. */
  readonly cronJobs: readonly never[];
  /** The names of the variables that the set-up would save. */
  readonly unsavedVariables: readonly string[];
  readonly unloggedTables: readonly string[];
  readonly missingTablespaces: readonly string[];
  readonly lacksRoleInclude: boolean;
  /** The server archives, and no command is known that fetches a file. */
  readonly cannotReadArchive: boolean;
  /** The names of the variables of a server that archives. */
  readonly variables: readonly string[];
  /** Such as `FILE, line 2`. A host of 0.6.0 sends none. */
  readonly misreadLines?: readonly string[];
  /** The address of the host's first link. A host of 0.7.0 sends none. */
  readonly address?: string | undefined;
}

export function auditHost(instance: Instance): Audit {
  const starters = listStarters(instance);
  const settings = auditSettings(instance);
  return {
    ...settings,
    starters,
    cronJobs: [],
    unsavedVariables: Object.keys(selectUnsaved(instance, findVariables(instance, starters))),
    unloggedTables: listUnloggedTables(instance),
    missingTablespaces: hasUsableData(instance) ? listMissingTablespaces(instance) : [],
    lacksRoleInclude: lacksRoleInclude(instance),
    cannotReadArchive: settings.archives && !unlessUnreadable(() => findRestoreCommand(instance)),
    variables: settings.archives ? Object.keys(readServerEnvironment(instance)) : [],
    misreadLines: listMisreadLines(instance),
    address: readOwnEntry()?.address,
  };
}
