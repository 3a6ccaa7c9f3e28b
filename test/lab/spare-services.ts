/** Real services, each with a way to break it on a host where it does not run. */

interface BrokenService {
  readonly id: string;
  /** The rest of its statement `primitive`. */
  readonly agent: string;
  /** For all hosts. */
  readonly setup: string;
  readonly damage: string;
  /** What the check says. */
  readonly reason: string;
}

export const writeUnit = (id: string, ...lines: readonly string[]): string =>
  `printf '%s\\n' '[Service]' Type=exec ${lines.map(line => `'${line}'`).join(' ')} >/etc/systemd/system/${id}.service`;

export const SLEEP = 'ExecStart=/bin/sleep infinity';
export const AGENTS = '/usr/lib/ocf/resource.d/site';
export const copyAgent = (name: string): string =>
  `install -D /usr/lib/ocf/resource.d/heartbeat/Dummy ${AGENTS}/${name}`;

const service = (
  id: string,
  agent: string,
  setup: string,
  damage: string,
  reason: string,
): BrokenService => ({ id, agent, setup, damage, reason });
const unit = (
  id: string,
  lines: readonly string[],
  setup: string,
  damage: string,
  reason: string,
): BrokenService => service(id, `systemd:${id}`, `${setup}; ${writeUnit(id, ...lines)}`, damage, reason);

const SITE = `openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=site -keyout /etc/ssl/site.key -out /etc/ssl/site.pem
echo 'server { listen 10.77.0.100:443 ssl; ssl_certificate /etc/ssl/site.pem; ssl_certificate_key /etc/ssl/site.key; access_log /var/log/nginx/site.log; }' >/etc/nginx/sites-available/default`;

/** The script `/opt/ID/run`, whose interpreter `/opt/ID/bin/shell` only a search path finds. */
const installScript = (id: string): string =>
  `mkdir -p /opt/${id}/bin; ln -s /bin/sh /opt/${id}/bin/shell; printf '#!/usr/bin/env shell\\nexec sleep infinity\\n' | install /dev/stdin /opt/${id}/run`;

export const SERVICES: readonly BrokenService[] = [
  unit(
    'program',
    ['ExecStart=/opt/program infinity'],
    'cp /bin/sleep /opt/program',
    'rm /opt/program',
    '/opt/program is missing',
  ),
  unit(
    'mode',
    ['ExecStart=/opt/mode infinity'],
    'cp /bin/sleep /opt/mode',
    'chmod -x /opt/mode',
    '/opt/mode is not executable',
  ),
  unit(
    'private',
    ['ExecStart=/opt/private/run infinity', 'User=nobody'],
    'install -D /bin/sleep /opt/private/run',
    'chmod 700 /opt/private',
    'the account nobody may not execute /opt/private/run',
  ),
  unit(
    'script',
    ['ExecStart=/bin/sh /opt/script.sh', 'ExecStartPost=/bin/sleep 1'],
    'echo exec sleep infinity >/opt/script.sh',
    'rm /opt/script.sh',
    '/opt/script.sh is missing',
  ),
  unit(
    'relative',
    ['WorkingDirectory=/srv/relative', 'ExecStart=/bin/sh main.sh', 'ExecStartPost=/bin/sleep 1'],
    'mkdir /srv/relative; echo exec sleep infinity >/srv/relative/main.sh',
    'rm /srv/relative/main.sh',
    '/srv/relative/main.sh is missing',
  ),
  service(
    'declared',
    'systemd:declared meta same-files=/etc/declared',
    `mkdir /etc/declared; ${writeUnit('declared', SLEEP, 'ExecStartPre=/bin/sh -c "cd /etc/declared"')}`,
    'rm -r /etc/declared',
    '/etc/declared is missing',
  ),
  unit(
    'listener',
    [SLEEP, '[Unit]', 'Requires=listener.socket'],
    "printf '[Socket]\\nListenStream=/run/listener\\n' >/etc/systemd/system/listener.socket",
    'rm /etc/systemd/system/listener.socket',
    'listener.socket is not installed',
  ),
  unit(
    'venv',
    ['ExecStart=/opt/venv'],
    `cp /bin/sh /opt/shell; printf '#!/opt/shell\\nexec sleep infinity\\n' >/opt/venv; chmod +x /opt/venv`,
    'rm /opt/shell',
    'the interpreter /opt/shell of /opt/venv is missing',
  ),
  unit(
    'searched',
    [
      'ExecStart=/opt/searched/run',
      'ExecStartPost=/bin/sleep 2',
      'Environment=PATH=/bin',
      'EnvironmentFile=/etc/searched',
    ],
    `${installScript('searched')}; echo 'PATH="/opt/searched/bin:/bin"' >/etc/searched`,
    'rm /opt/searched/bin/shell',
    'the interpreter shell of /opt/searched/run is missing',
  ),
  unit(
    'hidden',
    [
      'ExecStart=/opt/hidden/run',
      'ExecStartPost=/bin/sleep 2',
      'User=nobody',
      'Environment=PATH=/opt/hidden/bin:/bin "NOTE=no PATH=/x here"',
    ],
    installScript('hidden'),
    'chmod 700 /opt/hidden/bin',
    'the account nobody may not execute the interpreter shell of /opt/hidden/run',
  ),
  unit(
    'settings',
    [SLEEP, 'EnvironmentFile=/etc/settings'],
    'touch /etc/settings',
    'rm /etc/settings; mkdir /etc/settings',
    '/etc/settings is a folder',
  ),
  unit(
    'frozen',
    [SLEEP, 'StandardOutput=append:/srv/frozen/log'],
    'mkdir /srv/frozen',
    'mount -t tmpfs -o ro tmpfs /srv/frozen',
    '/srv/frozen/ is read-only',
  ),
  unit(
    'reader',
    ['ExecStart=/usr/bin/tail -f /etc/reader.conf', 'ExecStartPost=/bin/sleep 2', 'User=nobody'],
    'echo a >/etc/reader.conf',
    'chmod 640 /etc/reader.conf',
    'the account nobody may not read /etc/reader.conf',
  ),
  unit(
    'output',
    [SLEEP, 'StandardOutput=append:/srv/output/log'],
    'mkdir /srv/output',
    'rm -r /srv/output',
    '/srv/output is missing',
  ),
  unit(
    'closed',
    [SLEEP, 'User=nobody', 'WorkingDirectory=/srv/closed'],
    'mkdir /srv/closed',
    'chmod 700 /srv/closed',
    'the account nobody may not enter /srv/closed',
  ),
  unit(
    'forbidden',
    [SLEEP, '[Unit]', 'AssertPathExists=!/etc/off'],
    ':',
    'touch /etc/off',
    '/etc/off forbids its start',
  ),
  unit('account', [SLEEP, 'User=clerk'], 'useradd clerk', 'userdel clerk', 'the account clerk is missing'),
  unit('team', [SLEEP, 'Group=team'], 'groupadd team', 'groupdel team', 'the group team is missing'),
  unit(
    'variables',
    [SLEEP, 'EnvironmentFile=/etc/variables'],
    'echo A=1 >/etc/variables',
    'rm /etc/variables',
    '/etc/variables is missing',
  ),
  unit(
    'folder',
    [SLEEP, 'WorkingDirectory=/srv/folder'],
    'mkdir -p /srv/folder',
    'rmdir /srv/folder',
    '/srv/folder is missing',
  ),
  unit('deleted', [SLEEP], ':', 'rm /etc/systemd/system/deleted.service', 'deleted.service is not installed'),
  unit(
    'masked',
    [SLEEP],
    ':',
    'ln -sf /dev/null /etc/systemd/system/masked.service',
    'masked.service is masked',
  ),
  unit(
    'dependent',
    [SLEEP, '[Unit]', 'Requires=cache.service'],
    writeUnit('cache', SLEEP),
    'rm /etc/systemd/system/cache.service',
    'cache.service is not installed',
  ),
  service(
    'ledger',
    'ocf:site:Ledger',
    copyAgent('Ledger'),
    `rm ${AGENTS}/Ledger`,
    'the agent ocf:site:Ledger is not installed',
  ),
  service(
    'library',
    'ocf:site:Library',
    `${copyAgent('Library')}; touch /opt/library; sed -i '1a . /opt/library' ${AGENTS}/Library`,
    'rm /opt/library',
    `${AGENTS}/Library fails to print its metadata`,
  ),
  service(
    'vault',
    'ocf:heartbeat:Dummy params fake="lrm://"',
    'file=/var/lib/pacemaker/lrm/secrets/vault/fake; echo pin | install -D /dev/stdin $file; printf pin | md5sum | cut -c -32 >$file.sign',
    'rm -r /var/lib/pacemaker/lrm/secrets/vault',
    'the secret fake is missing',
  ),
  service(
    'web',
    'ocf:heartbeat:nginx',
    SITE,
    'rm /etc/ssl/site.pem',
    '"nginx -t" fails at /etc/ssl/site.pem',
  ),
  service(
    'proxy',
    'systemd:haproxy',
    `printf 'listen shop\\n bind :81\\n' >>/etc/haproxy/haproxy.cfg`,
    'echo misspelt >>/etc/haproxy/haproxy.cfg',
    '"haproxy -c" fails at /etc/haproxy/haproxy.cfg',
  ),
  service(
    'pages',
    'systemd:apache2',
    'echo Listen 82 >/etc/apache2/ports.conf',
    'echo Misspelt >>/etc/apache2/ports.conf',
    '"apachectl -t" fails at /etc/apache2/ports.conf',
  ),
  service(
    'files',
    'Filesystem params device=/dev/data directory=/srv/files fstype=ext4',
    'mkdir -p /srv/files',
    'rm /dev/data',
    '/dev/data is missing',
  ),
  service(
    'backend',
    'IPaddr2 params ip=10.88.0.9 nic=back cidr_netmask=24',
    'ip link add back up type veth peer back-end; ip link set back-end up; ip address add 10.88.0.1/24 dev back',
    'ip link delete back',
    'the interface back is missing',
  ),
];
