import { OPTIONS } from '../src/core/model/options/registry.ts';

/** The file with the daemons' environment variables, all of them commented out. */
export const formatSettingsFile = (): string =>
  [
    '# Settings of the Pacemaker daemons on this host; see pacemakerd(8).\n',
    ...OPTIONS.host.map(({ name, summary, default: value = '' }) => `\n# ${summary}\n# ${name}=${value}\n`),
  ].join('');

export const LOG_ROTATION = `/var/log/pacemaker/pacemaker.log {
  weekly
  dateext
  rotate 99
  maxsize 100M
  compress
  delaycompress
  missingok
  notifempty
  su hacluster haclient
  create 0660 hacluster haclient
}
`;
