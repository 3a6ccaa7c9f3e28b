import { stripInstanceNumber } from '../../model/names.ts';
import type { DataRisk } from '../../scheduler/explain/data-risks.ts';
import type { Edit } from '../../scheduler/explain/edit.ts';
import { formatEndOfWait } from './quorum-text.ts';

/** A change of the CIB as an instruction to the administrator. */
export function formatEdit(edit: Edit): string {
  switch (edit.kind) {
    case 'delete-constraint':
      return `delete constraint ${edit.constraint}`;
    case 'prefer-node':
      return `add a location constraint that allows ${edit.resource} on ${edit.node}`;
    case 'move':
      return `move ${edit.role === 'Promoted' ? 'the primary of ' : ''}${edit.resource} to ${edit.node}`;
    case 'confirm-fencing':
      return `if ${edit.node} is certainly off and another attempt (crm node fence ${edit.node}) fails, run stonith_admin --confirm ${edit.node}`;
    case 'end-quorum-wait':
      return formatEndOfWait(edit.nodes);
    case 'correct-parameters':
      return `correct the parameters of ${edit.resource}, which its agent rejects`;
    case 'install-software':
      return `install or repair what the agent of ${edit.resource} needs on ${edit.node}, then clear its failures there`;
    case 'start-remote':
      return `make sure that pacemaker-remoted runs on ${edit.resource}, then clear the failures of its connection on ${edit.node}`;
    case 'stop-by-hand':
      return `stop ${edit.resource} on ${edit.node} by hand (crm_resource --force-stop) if no client uses that copy, then refresh it there`;
    case 'set-option':
      return `set cluster option ${edit.name}=${edit.value}`;
    case 'set-meta':
      return `set ${edit.name}=${edit.value} for ${edit.resource}`;
    case 'disable-operation':
      return `disable operation ${edit.operation}`;
    case 'node-online':
      return `bring ${edit.node} online`;
    case 'end-standby':
      return `take ${edit.node} out of standby`;
    case 'end-maintenance':
      return `take ${edit.node} out of maintenance mode`;
    case 'cancel-shutdown':
      return `cancel the shutdown of ${edit.node}`;
    case 'reset-health':
      return `restore the health of ${edit.node}`;
    case 'restore-connection':
      return `repair the network of ${edit.node} or its switch or gateway, so that ${edit.attribute} returns to ${edit.value}`;
    case 'clear-failures':
      return [...listRepairs([edit]), `clear the failures of ${edit.resource} on ${edit.node}`].join(
        ', then ',
      );
    case 'clear-history':
      return `refresh ${edit.resource} on ${edit.node}`;
    case 'grant-ticket':
      return formatGrant(edit);
    case 'add-fence-device':
      return 'configure a fence device ("crm ra list stonith" lists the agents)';
    case 'gain-quorum':
      return 'regain quorum';
  }
}

/** A grant does not end the standby of a ticket. */
function formatGrant(edit: Extract<Edit, { readonly kind: 'grant-ticket' }>): string {
  const activation = `run "crm site ticket activate ${edit.ticket}"`;
  if (edit.standby === 'granted') return activation;
  const grant =
    edit.boothCommand === undefined
      ? `grant ticket ${edit.ticket}`
      : `grant ticket ${edit.ticket} with "${edit.boothCommand}"; if another site has it, first stop its services there and revoke it with booth`;
  return edit.standby === undefined ? grant : `${activation}, then ${grant}`;
}

/** The instructions that must precede the cleanups among these changes. */
export const listRepairs = (edits: readonly Edit[]): readonly string[] =>
  edits.flatMap(edit => {
    if (edit.kind !== 'clear-failures' || edit.repair === undefined) return [];
    const { repair, node } = edit;
    if (repair.kind === 'operation') return `correct the cause of the failed ${repair.operation} on ${node}`;
    return formatSecretRepair(edit.resource, repair.parameter);
  });

export const formatSecretRepair = (resource: string, parameter: string): string =>
  `run "cibsecret sync" on a node that has all secrets, or else "cibsecret set ${stripInstanceNumber(resource)} ${parameter} VALUE"`;

/** Why a change endangers data, as a sentence without its full stop. */
export function formatDataRisk(risk: DataRisk): string {
  switch (risk.kind) {
    case 'storage':
      return `constraint ${risk.constraint} ties a service to the storage ${risk.resource}; without it, the service can run without its data, or damage it`;
    case 'primary':
      return `constraint ${risk.constraint} ties a service to ${risk.resource}; without it, the service can use a replica instead of the primary`;
    case 'connectivity':
      return `constraint ${risk.constraint} tests the connectivity (${risk.attribute}); without it, a service can run on a node that is cut off`;
    case 'outdated-replica':
      return `constraint ${risk.constraint} prevents the promotion of an outdated DRBD replica; without it, the newest data can be lost`;
    case 'ticket-constraint':
      return `constraint ${risk.constraint} limits a service to the site with the ticket; without it, the service can run at two sites`;
    case 'ticket':
      return `if another site holds ticket ${risk.ticket}, its services will run at two sites`;
    case 'confirmation':
      return `if ${risk.node} still runs, its services will run twice and can destroy their data`;
    case 'failed-stop':
      return `first check that the failed stop has left no process or mount of ${risk.resource} on ${risk.node}; if the probe misses one, ${risk.resource} can run twice`;
    case 'guessed-order':
      return `any order of the loop can be the wrong one: if the service needs ${risk.order}, delete another`;
    case 'fenced-node':
      return `with this, the cluster fences ${risk.node}`;
    case 'stopped-service':
      return `this stops ${risk.resource}`;
    case 'fencing':
      return 'without fencing, a service can run on two nodes and destroy its data';
  }
}
