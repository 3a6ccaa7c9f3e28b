/** The terms that the set-up of Galera, the admission and the health share. */

/** The agent logs in as this account of the host, through the socket. So no password exists that could change or leak. */
export const AGENT_ACCOUNT = 'hacluster';

/** Each installation has them, and MariaDB replicates their tables by statements. */
export const SYSTEM_DATABASES: readonly string[] = ['mysql', 'sys', 'performance_schema'];

export const listGaleraNodes = (address: string): readonly string[] =>
  address.replace('gcomm://', '').split(',');

export const splitAllowlist = (option = ''): readonly string[] => option.match(/[^,\s]+/g) ?? [];

/** Debian resolves the name of a host to such an address on that host. No peer sees it. */
export const isLocalOnly = (address: string): boolean => /^(?:127\.|::1$|fe80:)/.test(address);

/** Galera writes zeros to `grastate.dat` while the data have no position. */
export const parseGaleraUuid = (text = ''): string | undefined => (/^[0-]*$/.test(text) ? undefined : text);

export const formatGaleraCommand = (id: string, address: string): string =>
  `crm script run galera${id === 'galera' ? '' : ` id=${id}`} wsrep_cluster_address=${address}`;

const OWN_DATABASES = 'own-databases';

/** One host cannot tell whether its data are those of the others. So the cause of its harm also has the uuid of its Galera. */
export const formatDataCause = (uuid: string | undefined): string =>
  uuid === undefined ? OWN_DATABASES : `${OWN_DATABASES} ${uuid}`;

interface ReportedHarm {
  readonly resource: string;
  readonly cause: string;
}

/** Drops the harms of the hosts whose Galera has more hosts than any other. The first copy would replace the data of the rest. */
export function dropCommonData<Harm extends ReportedHarm>(harms: readonly Harm[]): readonly Harm[] {
  const hasUuid = ({ cause }: Harm): boolean => cause.startsWith(`${OWN_DATABASES} `);
  const common = [...Map.groupBy(harms.filter(hasUuid), ({ resource }) => resource).values()].flatMap(
    ofResource => {
      const galeras = [...Map.groupBy(ofResource, ({ cause }) => cause).values()];
      const [largest = [], second = []] = galeras.toSorted((left, right) => right.length - left.length);
      return largest.length > second.length ? largest : [];
    },
  );
  return harms
    .filter(harm => !common.includes(harm))
    .map(harm => (hasUuid(harm) ? { ...harm, cause: OWN_DATABASES } : harm));
}
