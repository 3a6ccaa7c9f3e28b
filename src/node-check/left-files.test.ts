import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load } from '../../test/support/clusters/paper-cluster.ts';
import { createCluster, OPTIONS, UNIT } from '../../test/support/hosts/checked-spare.ts';
import { listHostFindings } from '../crmsh/agents/before-write.ts';

const STATE = 'unit StateDirectory=shop';
const MARIADB = 'unit Id=mariadb.service';
const disk = (folder: string): string => `primitive files Filesystem device=nas:/a directory=${folder}`;
const onDisk = (folder: string): string => `${disk(folder)}\n${UNIT}\ngroup site files shop`;
const ban = (id: string, score: string): string => `location ${id} shop ${score}: node1`;

const colocate = (score: string): string => `colocation tie ${score}: shop files`;
const OWN_DISK = disk('/var/lib/shop');
const ORDER = 'order first Mandatory: files shop';

const LEFT = /^node2: shop.service keeps its files in \/var\/lib\/shop, .*storage=external/;
const ACCEPTED = /^$/;

for (const [title, setup, before, change, expected] of [
  ['a new unit with a StateDirectory', STATE, '', UNIT, LEFT],
  ['a new unit without one', '', '', UNIT, ACCEPTED],
  ['that folder on a disk', STATE, '', onDisk('/var/lib/shop'), ACCEPTED],
  ['that disk without a tie', STATE, '', `${OWN_DISK}\n${UNIT}`, LEFT],
  ['that disk after the unit', STATE, '', `${OWN_DISK}\n${UNIT}\ngroup site shop files`, LEFT],
  ['only an order after that disk', STATE, '', `${OWN_DISK}\n${UNIT}\n${ORDER}`, LEFT],
  ['an order and a colocation', STATE, '', `${OWN_DISK}\n${UNIT}\n${ORDER}\n${colocate('inf')}`, ACCEPTED],
  [
    'a weakened colocation',
    STATE,
    `${OWN_DISK}\n${UNIT}\n${ORDER}\n${colocate('inf')}`,
    colocate('100'),
    LEFT,
  ],
  [
    'an order after a clone of that disk',
    STATE,
    '',
    `${OWN_DISK}\nclone all files\n${UNIT}\n${ORDER.replace('files', 'all')}`,
    ACCEPTED,
  ],
  ['a disk in another folder', STATE, '', onDisk('/srv/other'), LEFT],
  [
    'a link from that folder to the disk',
    `${STATE}; mkdir -p var/lib; ln -s /mnt/a var/lib/shop`,
    '',
    onDisk('/mnt'),
    ACCEPTED,
  ],
  [
    'storage that can be in any folder',
    STATE,
    '',
    `primitive pool ZFS\n${UNIT}\ngroup site pool shop`,
    ACCEPTED,
  ],
  ['storage=external', STATE, '', `${UNIT} meta storage=external`, ACCEPTED],
  ['storage=external of the group', STATE, '', `${UNIT}\ngroup site shop meta storage=external`, ACCEPTED],
  ['a clone', STATE, '', `${UNIT}\nclone shops shop`, ACCEPTED],
  ['a clone with one instance', STATE, '', `${UNIT}\nclone shops shop meta clone-max=1`, LEFT],
  ['a unit that only one host may run', STATE, '', `${UNIT}\n${ban('pin', '-inf')}`, ACCEPTED],
  ['the end of that ban', STATE, `${UNIT}\n${ban('pin', '-inf')}`, ban('pin', '1'), LEFT],
  [
    'the end of the ban of a command',
    STATE,
    `${UNIT}\n${ban('cli-ban-a', '-inf')}`,
    ban('cli-ban-a', '1'),
    ACCEPTED,
  ],
  ['the end of storage=external', STATE, `${UNIT} meta storage=external`, UNIT, LEFT],
  ['the loss of its disk', STATE, onDisk('/var/lib/shop'), disk('/srv/other'), LEFT],
  ['an old harm beside the loss of another disk', STATE, onDisk('/srv/a'), disk('/srv/other'), ACCEPTED],
  [
    'MariaDB without a disk',
    MARIADB,
    '',
    UNIT,
    /mariadb.service is a database .* the recipe mariadb, database/,
  ],
  ['MariaDB with a disk', MARIADB, '', onDisk('/srv/db'), ACCEPTED],
] as const)
  test(
    `a change with ${title} is ${expected === ACCEPTED ? 'accepted' : 'refused'}`,
    OPTIONS,
    async context => {
      const { session, status } = createCluster(context, before, `unit LoadState=loaded\n${setup}`);
      const findings = await listHostFindings(session, {
        before: status.cib,
        after: load(status.cib, change),
      });

      const messages = findings.flatMap(({ cause, message }) => (cause === 'left-files' ? message : []));
      assert.match(messages.join('\n'), expected);
    },
  );
