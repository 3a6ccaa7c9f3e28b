/** The accounts of a host of a running cluster: the commands of `docs/operating/security.md`, and logins with the real PAM. */
import assert from 'node:assert/strict';
import type { Hosts } from './hosts.ts';
import { readCommands } from './manual.ts';

export async function checkManual(hosts: Hosts, host: string): Promise<void> {
  for (const command of ['operating/security.md#acls', 'operating/security.md#secrets'].flatMap(readCommands))
    await hosts.execute(host, command);
  assert.equal(await hosts.succeeds(host, 'runuser -u alice -- /usr/sbin/crm_standby -v on'), false);
  await hosts.execute(host, 'runuser -u carol -- /usr/sbin/crm_standby -v off');
  assert.equal(await hosts.succeeds(host, 'runuser -u nobody -- /usr/sbin/cibadmin --query'), false);
  assert.doesNotMatch(await hosts.execute(host, 'cibadmin --query'), /a-long-password/);
  const status = await hosts.execute(host, 'cat /proc/$(pidof pacemakerd)/status');
  assert.match(status, /^CapPrm:\s0+400020$/m, 'only CAP_KILL and CAP_SYS_BOOT');
}

export async function checkLogins(hosts: Hosts, host: string): Promise<void> {
  await hosts.execute(
    host,
    `useradd -G haclient bob; useradd -G haclient empty; useradd -o -u 0 -G haclient toor; useradd stranger
     for user in bob toor stranger; do echo $user:right; done | chpasswd; passwd -d empty`,
  );
  const logins = [
    'bob:right',
    'bob:wrong',
    'empty:any',
    'empty:',
    'bob\0x:right',
    'toor:right',
    'stranger:right',
  ];
  const replies = await Promise.all(
    logins.map(login => {
      const [user, password] = login.split(':');
      return hosts.execute(host, `printf %s '${JSON.stringify({ user, password })}' | pacemaker-login`);
    }),
  );
  assert.deepEqual(
    logins.filter((_, index) => JSON.parse(replies[index] as string).ok),
    ['bob:right'],
  );
  await hosts.execute(
    host,
    `printf '+:bob:10.77.0.2\\n-:bob:ALL EXCEPT LOCAL\\n' >/etc/security/access.conf
     echo account required pam_access.so >>/etc/pam.d/pacemaker-web`,
  );
  for (const [address, isAdmitted] of [
    ['10.77.0.2', true],
    ['10.77.0.3', false],
  ] as const) {
    const request = JSON.stringify({ user: 'bob', password: 'right', address });
    assert.equal(
      JSON.parse(await hosts.execute(host, `echo '${request}' | pacemaker-login`)).ok,
      isAdmitted,
      address,
    );
  }
  await hosts.execute(host, "sed -i '$d' /etc/pam.d/pacemaker-web");
}
