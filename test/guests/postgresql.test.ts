/** Unlike a lab host, a guest loses its unsynced writes in a power cut. */
import assert from 'node:assert/strict';
import { SETUP } from '../../src/core/crm-language/recipes/postgresql.ts';
import { fillTemplate } from '../../src/core/crm-language/recipes/templates.ts';
import { DATA } from '../lab/postgresql.ts';
import { PowerCuts } from '../lab/postgresql-power-cuts.ts';
import { AS_POSTGRES, DatabaseSite } from '../lab/postgresql-site.ts';
import { createTestFolder } from '../support/hosts/test-folder.ts';
import { formatLossyDisk, loadConfiguration, slowDown, startTwoNodes, testInGuests } from './guest-test.ts';

const PREPARATION = `${formatLossyDisk('/var/lib/postgresql')}
echo 'host all,replication all 10.77.0.0/24 trust' >>/etc/postgresql/15/main/pg_hba.conf
printf 'jit = off\\nwal_sender_timeout = 90s\\nwal_receiver_timeout = 90s\\n' >>/etc/postgresql/15/main/postgresql.conf
/usr/lib/pacemaker-ts/bin/launch postgresql-agent setup <<END
{"access": {"password": "secret", "address": "$(uname -n)", "peers": []}}
END`;

testInGuests(
  'PostgreSQL loses no commit on disks that lose unsynced writes',
  2,
  async (context, guests) => {
    const computers = {
      names: [...guests.names, 'router'],
      execute: (name: string, command: string) => guests.execute(name, command),
      sharedFolder: createTestFolder(context),
    };
    const site = new DatabaseSite(computers, 15_000);
    const cuts = new PowerCuts(site, name => guests.cutPower(name));
    await guests.executeOnAll(PREPARATION);
    await guests.execute('node2', `rm -r ${DATA}`);
    await cuts.installLibrary();
    await startTwoNodes(guests);
    // The script itself would configure times that are too short for emulated processors.
    const recipe = fillTemplate('postgresql', SETUP, { ip: '10.77.0.100', pgdata: DATA });
    assert.ok(recipe.ok);
    await loadConfiguration(guests, `\n${slowDown(recipe.text)}`);
    await site.waitForStates(({ node1 }) => node1 === 'primary');
    await site.run(
      'node1',
      `${AS_POSTGRES} psql -c 'CREATE ROLE shop LOGIN' -c 'CREATE DATABASE shop OWNER shop'`,
    );
    await cuts.startLoad({ scale: 1, rate: 1 });
    await cuts.failOver({
      promotion: ['promotion: the server accepts writes'],
      repair: ['rewind: the files are half changed', 'copy: the recovery begins'],
    });
    await cuts.expectConsistentCopies();
  },
  ['pgbench'],
);
