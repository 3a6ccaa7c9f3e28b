/** Enlarges the CIB of a lab cluster without further hosts: by stopped nodes that have probed each resource. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Hosts } from '../test/lab/hosts.ts';

export async function addStoppedNodes(
  hosts: Hosts,
  resources: readonly string[],
  cibLength: number,
): Promise<void> {
  const execute = (command: string) => hosts.execute('node1', command);
  const probe = await execute(`cibadmin -Q -o status | grep -m1 'id="${resources[0]}_last_0".*rc-code="7"'`);
  const formatHistory = (node: number, id: string, i: number): string =>
    `<lrm_resource id="${id}" type="Marker" class="ocf" provider="lab">${probe
      .trim()
      .replaceAll(`"${resources[0]}_`, `"${id}_`)
      .replace(/(?<=on_node="node)\d+/, String(node))
      .replace(/(?<=transition-key="|;|call-id=")\d+/g, String(node * resources.length + i))}</lrm_resource>`;
  const entries: string[] = [];
  for (let length = Number(await execute('cibadmin -Q | wc -c')); length < cibLength;) {
    const node = 100 + entries.length;
    const identity = `id="${node}" uname="node${node}"`;
    const histories = resources.map((id, i) => formatHistory(node, id, i)).join('');
    writeFileSync(
      join(hosts.sharedFolder, `stopped-${node}`),
      `<node_state ${identity} in_ccm="false" crmd="offline" join="down" expected="down">
        <lrm id="${node}"><lrm_resources>${histories}</lrm_resources></lrm></node_state>`,
    );
    entries.push(`<node ${identity}/>`);
    length += histories.length;
  }
  if (entries.length === 0) return;
  // A node without a state would be fenced.
  await execute(`cd ${hosts.sharedFolder}; set -e
    for file in stopped-*; do cibadmin -C -o status -x $file; done
    cibadmin -M -o nodes -X '<nodes>${entries.join('')}</nodes>'`);
}
