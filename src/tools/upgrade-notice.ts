/** The scripts of the packages run this program after an upgrade from 0.6.0 or earlier. It reads the stored CIB, and so needs no daemon. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathsOf } from '../core/model/node-paths.ts';
import { describeUndeclaredUnits } from '../core/report/undeclared-units.ts';
import { readClusterStatus } from '../core/status/read-cluster-status.ts';
import { parseXml } from '../core/xml/parse.ts';
import { hostTime } from '../system/clock.ts';

function readStoredCib(): string {
  try {
    return readFileSync(join(pathsOf(process.env.PCMK_node_folder).cibFolder, 'cib.xml'), 'utf8');
  } catch {
    // The host has not been in a cluster.
    return '';
  }
}

const parsed = parseXml(readStoredCib());
if (parsed.ok)
  process.stdout.write(describeUndeclaredUnits(readClusterStatus({ cib: parsed.root, ...hostTime() })));
