/** The secrets of the cluster's systemd units, which their lines in the journal can have. The units of this host stand for those of all nodes. */
import { readFile } from 'node:fs/promises';
import { listUnitParameters } from '../../core/cib/unit-parameters.ts';
import { SECRET_MARK } from '../../core/model/secrets.ts';
import { attribute, walk } from '../../core/xml/element.ts';
import { parseXml } from '../../core/xml/parse.ts';
import { findSystemdAddress, SystemdConnection } from '../../host/agents/systemd-connection.ts';
import { addSecretLines, listUnitSecrets, readAssignments } from '../../host/agents/systemd-secrets.ts';
import { Unit } from '../../host/agents/systemd-unit.ts';
import { toUnitName } from '../../system/systemd/unit-name.ts';

const TIMEOUT_MS = 20_000;

/** A report is needed most when the host is broken, so a unit that cannot be read is skipped. */
export async function readUnitSecrets(cibFile: string): Promise<readonly string[]> {
  const cib = parseXml(await readFile(cibFile, 'utf8').catch(() => ''));
  const address = findSystemdAddress();
  if (!cib.ok) return [];

  // Only the active host has the file with the variables of the cluster. The report has the values of `cibsecret` from each node.
  const configured = listUnitParameters(cib.root)
    .flatMap(({ variables }) => variables)
    .flatMap(([name, value]) => (value === SECRET_MARK ? [] : listUnitSecrets([`${name}=${value}`])));
  if (address === undefined) return addSecretLines(configured);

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
  const present = readings.flatMap(reading => (reading.status === 'fulfilled' ? reading.value : []));
  return addSecretLines([...configured, ...present]);
}
