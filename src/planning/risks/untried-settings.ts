/** `crm service set` and `crm apply` try a setting of PostgreSQL on a standby. Each other change leaves it untried. */

import { listPostgresqlDatabases } from '../../core/health/databases.ts';
import { listDifferentNames, readClusterSettings } from '../../core/postgresql/cluster-settings.ts';
import type { Comparison } from './comparison.ts';
import { createFinding, type Finding } from './finding.ts';

/** A new database starts with its settings. Only a server knows the context of a setting. */
export const listUntriedSettings = ({ before, after }: Comparison): readonly Finding[] =>
  listPostgresqlDatabases(after).flatMap(({ id, server, primitive }) => {
    const former =
      listPostgresqlDatabases(before).find(database => database.server === server)?.primitive ?? primitive;
    const names = listDifferentNames(readClusterSettings(former.xml), readClusterSettings(primitive.xml));
    if (names.length === 0) return [];

    return createFinding('untried-setting', {
      object: id,
      message: `the change of ${names.join(', ')} is untried: unless its context is "user", it can prevent the next start of all copies. "crm service set" tries it on a standby`,
    });
  });
