/** The needs of `reset-connections` on a host. The stop of an address succeeds without them, so nothing else shows the lack. */

import { lookUp } from '../core/base/table.ts';
import { isTrue } from '../core/model/boolean.ts';
import { splitLines } from '../observation/observe.ts';
import { readShellFile } from '../system/ssh/shell-files.ts';
import { isAddress } from './network.ts';
import type { Check, Service, ServiceResult } from './services.ts';

const NO_RESET = 'leaves its clients waiting despite reset-connections';
const NO_PAUSE = 'cannot hold back new clients for reset-connections';

/** The texts by the words of the script. Each text follows "the stop of ADDRESS". */
const LACKS: Readonly<Record<string, string>> = {
  ss: `${NO_RESET}, because ss is missing; install iproute2 (on Red Hat: iproute)`,
  destroy: `${NO_RESET}, because the kernel lacks CONFIG_INET_DIAG_DESTROY; use another kernel, or delete the option`,
  nft: `${NO_PAUSE}, because nft is missing; install nftables`,
  tables: `${NO_PAUSE}, because the kernel refuses nftables; "nft list tables" shows why`,
};

const resetsConnections = (service: Service): boolean =>
  service.mayRunHere && isAddress(service) && isTrue(service.resource.meta.get('reset-connections'));

/** Each new address has the option, and is no worse off than without it. So a host without nftables is still well. */
const noteLack = (id: string, lack: string): ServiceResult => [
  id,
  { level: 'advice', isNote: true, text: `the stop of ${id} ${lack}` },
];

export function checkConnectionResets(all: readonly Service[]): Check | undefined {
  const services = all.filter(resetsConnections);
  if (services.length === 0) return undefined;

  const read = (output: string): readonly ServiceResult[] =>
    splitLines(output)
      .flatMap(word => lookUp(LACKS, word) ?? [])
      .flatMap(text => services.map(({ id }) => noteLack(id, text)));
  return { script: readShellFile('node-check/scripts/connection-resets.sh'), read };
}
