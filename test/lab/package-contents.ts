/** The files that each package must contain. Few tests use a sample, a manual page or a timer, so only this list shows that one is missing. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import type { Role } from '../../packaging/roles.ts';

type Format = 'deb' | 'rpm';

const OWN = '/usr/lib/pacemaker-ts';
const UNITS = '/usr/lib/systemd/system';
const TOOLS =
  '{attrd_updater,cibadmin,cibsecret,crmadmin,iso8601,stonith_admin,' +
  'crm_{attribute,diff,error,failcount,master,mon,node,report,resource,rule,shadow,simulate,standby,ticket,verify}}';
const SERVERS = 'pacemaker{d,-login,-web}';
const DAEMONS = 'pacemaker-{attrd,based,controld,execd,fenced,schedulerd}';
const AGENTS =
  '{ClusterMon,Dummy,Health{CPU,IOWait,SMART},MariaDB,PostgreSQL,Redis,Stateful,SysInfo,attribute,carrier,controld,gate,ifspeed,ping,remote}';
const ALERTS = 'alert_{file,smtp,snmp,webhook}.sh.sample';

/** The patterns are for the brace expansion of bash. */
const OF_ALL = [
  `/usr/sbin/{${TOOLS},fence_{legacy,watchdog}} /usr/bin/crm`,
  `${OWN}/bin/{${TOOLS},crm,launch,may-execute-memory,run-in-pacemakerd}`,
  `${OWN}/dist/{,program/}{${TOOLS},crm,database-setup,inspect-host,mariadb-agent,postgresql-agent,redis-agent}.cjs`,
  `${OWN}/agents/{ocf/pacemaker/${AGENTS},fence/fence_{legacy,watchdog},lib/{agent,resident,resident-request}.sh}`,
  `${OWN}/scripts/{daemon-options,daemon-signals.cjs,ignore-hangup.cjs,link-shell,node-options,selinux-module}`,
  `${OWN}/{alerts/${ALERTS},sbom.cdx.json,selinux/pacemaker-ts.cil,node_modules/node/bin/node}`,
  `${UNITS}/pacemaker-{check.service,check.timer,first-check.timer}`,
  `/usr/share/man/{man1/crm.1,man7/pacemaker-options.7,man8/${TOOLS}.8}.gz /usr/share/bash-completion/completions/${TOOLS}`,
  '/usr/share/bash-completion/completions/crm.bash',
];

const OF_ROLE: Readonly<Record<Role, readonly string[]>> = {
  cluster: [
    `/usr/sbin/${SERVERS} /usr/lib/pacemaker/${DAEMONS} ${OWN}/bin/{${SERVERS},${DAEMONS}}`,
    `${OWN}/dist/{,program/}{${SERVERS},${DAEMONS},{planner,scheduler}-worker}.cjs ${OWN}/dist/page/index.html`,
    `${OWN}/dist/page/manual{.css,/CHANGELOG.html,/docs/{README.html,page.png,operating/web.html}}`,
    `${OWN}/{scripts/{service-control,wait-at-boot},node_modules/node/bin/pacemaker{d,-execd}}`,
    `${UNITS}/{pacemaker{,-boot-wait,-execd,-login@,-web}.service,pacemaker-login.socket}`,
    '/etc/{corosync/uidgid.d/pacemaker,pam.d/pacemaker-web,needrestart/conf.d/pacemaker-cluster.conf}',
  ],
  remote: [
    `{/usr/sbin,${OWN}/bin,${OWN}/node_modules/node/bin}/pacemaker-remoted ${OWN}/dist/{,program/}pacemaker-remoted.cjs`,
    `${UNITS}/pacemaker_remote.service /etc/needrestart/conf.d/pacemaker-remote.conf`,
  ],
};

/** On Debian, `pacemaker-common` and `pacemaker-resource-agents` have these. */
const OF_RPM = [
  `/etc/{sysconfig,logrotate.d}/pacemaker /usr/share/pacemaker/alerts/${ALERTS} /usr/lib/ocf/resource.d/pacemaker/${AGENTS}`,
];

const readWords = (command: string): string[] =>
  execFileSync('bash', ['-o', 'pipefail', '-c', command], {
    cwd: join(import.meta.dirname, '../..'),
    encoding: 'utf8',
  })
    .trim()
    .split(/\s+/);

function listExpectedFiles(role: Role, format: Format): readonly string[] {
  const documents = `/usr/share/doc/pacemaker-ts${role === 'remote' ? '-remote' : ''}`;
  const patterns = [
    ...OF_ALL,
    ...OF_ROLE[role],
    ...(format === 'rpm' ? OF_RPM : []),
    `/usr/share/zsh/${format === 'rpm' ? 'site-functions' : 'vendor-completions'}/_crm`,
    `${documents}/{{README,ARCHITECTURE,CHANGELOG}.md,LICENSE,copyright,third-party-licenses}`,
  ];
  return [
    ...readWords(`echo ${patterns.join(' ')}`),
    ...readWords('find docs -type f').map(path => `${documents}/${path}`),
    ...readWords('find schema -type f').map(path => `${OWN}/${path}`),
  ];
}

export function listMissingFiles(path: string, role: Role, format: Format): readonly string[] {
  const command =
    format === 'rpm' ? `rpm -qlp '${path}'` : `dpkg-deb --fsys-tarfile '${path}' | tar t | cut -c 2-`;
  const contents = new Set(readWords(command));
  return listExpectedFiles(role, format).filter(file => !contents.has(file));
}
