/** The secrets of the cluster's systemd units, which their lines in the journal can have. The units of this host stand for those of all nodes. */
import { readFile } from 'node:fs/promises';
import { attribute, walk } from '../../core/xml/element.ts';
import { parseXml } from '../../core/xml/parse.ts';
import { findSystemdAddress, SystemdConnection } from '../../host/agents/systemd-connection.ts';
import { listUnitSecrets, readAssignments } from '../../host/agents/systemd-secrets.ts';
import { Unit } from '../../host/agents/systemd-unit.ts';
import { toUnitName } from '../../system/systemd/unit-name.ts';

const TIMEOUT_MS = 20_000;

/** A report is needed most when the host is broken, so a unit that cannot be read is skipped. */
export async function readUnitSecrets(cibFile: string): Promise<readonly string[]> {
  const cib = parseXml(await readFile(cibFile, 'utf8').catch(() => ''));
  const address = findSystemdAddress();
  if (!cib.ok || address === undefined) return [];
  const agents = [...walk(cib.root)]
    .filter(element => ['systemd', 'service'].includes(attribute(element, 'class') ?? ''))
    .flatMap(element => attribute(element, 'type') ?? []);
  const connection = new SystemdConnection(address);
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  const readUnit = async (agent: string): Promise<readonly string[]> => {
    const unit = new Unit(connection, toUnitName(agent), signal);
    const state = await unit.readState();
    return listUnitSecrets((state && (await readAssignments(unit, state))) ?? []);
  };
  const readings = await connection.use(() => Promise.allSettled([...new Set(agents)].map(readUnit)));
  return readings.flatMap(reading => (reading.status === 'fulfilled' ? reading.value : []));
}
