/** The real scripts, with imitations of MariaDB's programs. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load } from '../../test/support/clusters/paper-cluster.ts';
import { createHosts, start } from '../../test/support/hosts/script-hosts.ts';
import { listHostFindings } from '../crmsh/agents/before-write.ts';
import { listHostServices } from '../planning/agents/host-services.ts';
import { selectRefusals } from '../planning/risks/finding.ts';
import { runChecks } from './check-services.ts';
import { checkGaleraAccess } from './galera.ts';

const define = (parameters = ''): string =>
  `primitive galera-server galera wsrep_cluster_address="gcomm://node1,node2" ${parameters}\nclone galera galera-server meta promotable=true`;
const BOTH = '10.0.0.1,10.0.0.2';

const imitate = ({ option = BOTH, rows = BOTH, method = 'rsync', table = 'read' } = {}): string => `
my_print_defaults() { printf '%s\\n' --wsrep_sst_auth=a:secret ${option && `--loose_wsrep_allowlist=${option}`} ${method && `--wsrep-sst-method=${method}`}; }
getent() { echo "10.0.0.\${2#node} STREAM $2"; }
setpriv() { ${table && `echo table ${table};`} for row in ${rows.replaceAll(',', ' ')}; do echo "row $row"; done; }`;

const LOGIN = { '/etc/default/clustercheck': 'MYSQL_USERNAME=hacluster' };

for (const [title, host, parameters, expected] of [
  ['a prepared server', { ...LOGIN, shell: imitate() }, '', /^$/],
  [
    'an empty table beside a full option',
    { ...LOGIN, shell: imitate({ rows: '' }) },
    '',
    /gives its tables to any MariaDB .*"crm script run galera wsrep_cluster_address=gcomm:\/\/node1,node2"/,
  ],
  [
    'a table without a node',
    { ...LOGIN, shell: imitate({ rows: '10.0.0.1' }) },
    '',
    /has an allowlist without node2;/,
  ],
  ['a table without the option', { ...LOGIN, shell: imitate({ option: '' }) }, '', /can lose its allowlist/],
  ['a stopped server', { ...LOGIN, shell: imitate({ rows: '', table: '' }) }, '', /^$/],
  [
    'an old MariaDB',
    { ...LOGIN, shell: imitate({ rows: '', table: 'missing' }) },
    '',
    /^galera-server has no allowlist before MariaDB 10.10/,
  ],
  ['the login of root', { shell: imitate() }, '', /is stopped by a new password for root/],
  ['check_user', { shell: imitate() }, 'check_user=watch', /^$/],
  [
    'the default method',
    { ...LOGIN, shell: imitate({ method: '' }) },
    '',
    /accepts no write while another server copies it/,
  ],
] as const)
  test(`the health of Galera with ${title}`, async context => {
    const status = start(define(parameters));
    const check = checkGaleraAccess(listHostServices(status, status.nodes[0]));
    const { results, failure } = await runChecks(createHosts(context, host).session, { name: 'node1' }, [
      check,
    ]);
    assert.equal(failure, undefined);
    assert.match(results.map(([, { text }]) => text).join('\n'), expected);
  });

/** The two hosts share their files, so each script gets the folder of its host in the place of this one. */
const FOLDER = '/etc/db';
const withData = (host: string, uuid?: string, table = 'shop/orders.frm') => ({
  [`/etc/${host}/mysql/db.frm`]: '',
  [`/etc/${host}/${table}`]: '',
  ...(uuid && { [`/etc/${host}/grastate.dat`]: `uuid:   ${uuid}\n` }),
});

for (const [title, files, expected, option = BOTH] of [
  [
    'two new installations',
    { ...withData('node1', '', 'test/db.opt'), ...withData('node2', '', 'sys/a.frm') },
    /^$/,
  ],
  ['two copies of one Galera', { ...withData('node1', 'a1'), ...withData('node2', 'a1') }, /^$/],
  ['one copy beside an empty host', withData('node1', 'a1'), /^$/],
  [
    'tables without a position',
    withData('node1'),
    /^node1: the first copy of galera-server can delete the databases \(shop\) .* replace=NODES"/,
  ],
  [
    'a copy beside other tables',
    { ...withData('node1', 'a1'), ...withData('node2', '0000-00') },
    /^node2: the first copy/,
  ],
  [
    'two Galeras',
    { ...withData('node1', 'a1'), ...withData('node2', 'b2') },
    /^node1, node2: the first copy/,
  ],
  [
    'an allowlist of other addresses',
    {},
    /the allowlist of galera-server would lock out node2;/,
    '10.0.0.1,10.9.9.9',
  ],
] as const)
  test(`the admission of a Galera with ${title}`, async context => {
    const shell = `${imitate({ option })}\nset_folder() { echo "$root/etc/$host"; }`;
    const { session } = createHosts(context, { ...files, shell });
    const { runCommand } = session.io;
    session.io.runCommand = command =>
      runCommand({
        ...command,
        script: command.script.replace(new RegExp(`set -- '?${FOLDER}'?\n`), 'set -- "$(set_folder)"\n'),
      });
    session.request = async () => ({ ok: false, refusal: 'unsupported', message: 'no inspection' });

    const { cib } = start('');
    const findings = await listHostFindings(session, {
      before: cib,
      after: load(cib, define(`datadir=${FOLDER}`)),
    });
    assert.match(
      selectRefusals(findings)
        .map(({ message }) => message)
        .join('\n'),
      expected,
    );
  });
