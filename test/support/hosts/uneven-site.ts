/** Three simulated hosts, of which b has too many services. A copy of `shop` and `mail` may move, but neither `web` nor the primary. */
import { DeploySite } from './deploy-site.ts';

export function createUnevenSite(): DeploySite {
  const site = new DeploySite('copies', 3);
  const { cluster } = site;
  cluster.configure(
    'primitive mail ocf:pacemaker:Dummy op monitor interval=10s meta self-heal=true; location mail-begin mail inf: b; rsc_defaults resource-stickiness=1',
  );
  cluster.configure('property cluster-name=shop', ['mail-begin']);
  cluster.runs.length = 0;
  return site;
}
