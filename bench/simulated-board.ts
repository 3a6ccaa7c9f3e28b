/** The management board of each lab host, for the real `fence_ipmilan`. A script stands in for `ipmitool`. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Hosts } from '../test/lab/hosts.ts';
import { formatParameters } from './outage-sites.ts';

const PROGRAM = '/usr/local/bin/board';
const OFF_SECONDS = 1;
export const USUAL_ON_SECONDS = 3;

/** Like a real board, it accepts a command at once, and only its status shows the effect. */
const formatProgram = (folder: string): string => `#!/bin/sh
while [ $# -gt 1 ]; do
  [ "$1" != -H ] || host=$2
  shift
done

if [ "$1" = status ]; then
  fence_lab -o status -n "$host"
  case $? in
    0) echo 'Chassis Power is on' ;;
    2) echo 'Chassis Power is off' ;;
    *) exit 1 ;;
  esac
  exit
fi

read -r seconds <"${folder}/board-$1"
[ "$seconds" = never ] || systemd-run --quiet sh -c "sleep $seconds; fence_lab -o $1 -n $host"
`;

/** Sets the time that all boards need from now on. */
export const setPowerOnTime = ({ sharedFolder }: Hosts, seconds: number | 'never'): void =>
  writeFileSync(join(sharedFolder, 'board-on'), `${seconds}\n`);

export async function installBoards(hosts: Hosts): Promise<void> {
  await hosts.writeFile(PROGRAM, formatProgram(hosts.sharedFolder));
  await hosts.executeOnAll(`chmod +x ${PROGRAM}`);
  writeFileSync(join(hosts.sharedFolder, 'board-off'), `${OFF_SECONDS}\n`);
  setPowerOnTime(hosts, USUAL_ON_SECONDS);
}

/** The fence device for the board of a host, with the agent's default times. */
export function formatBoardDevice(host: string): string {
  const id = `board-${host}`;
  const parameters = {
    ip: host,
    username: 'admin',
    password: 'secret',
    ipmitool_path: PROGRAM,
    pcmk_host_list: host,
  };
  return `<primitive id="${id}" class="stonith" type="fence_ipmilan">${formatParameters(id, parameters)}</primitive>`;
}
