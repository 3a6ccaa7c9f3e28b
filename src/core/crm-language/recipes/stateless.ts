/** The recipe for a program without data. It runs on all nodes, and its address prefers a node on which it serves. */
import { type Failure, failWith } from '../../base/failure.ts';
import { isIpv4, isSameAddress } from '../../model/ip-addresses.ts';
import { parseCheckUrl } from '../../model/url-check.ts';
import { check } from './conditions.ts';
import { type Derivation, optional, type Recipe, required, type TargetCluster } from './definition.ts';
import * as types from './parameter-types.ts';
import { ADDRESS, ADDRESS_CHECKS, formatCarrierWatch } from './shared-parts.ts';

/** A lost node that still has the address can teach the neighbours its hardware address. So each monitor repeats the announcement. */
const IPV4_VALUES = { announcements: '1' };
/** The detection of duplicates would fail the start while a lost node still has the address. */
const IPV6_VALUES = { nodad: 'true' };

/** The program has no data, so its address need not wait for a fencing. */
const EARLY_START = { requires: 'quorum' };

const LATE_START_NOTE =
  'the address waits for the fencing of a lost node, because both halves of a cluster of two nodes would have quorum. To end that wait, add a witness before you run this recipe: crm cluster init qdevice --qnetd-hostname HOST';

function findCheckedHost(values: ReadonlyMap<string, string>): string | undefined {
  const target = parseCheckUrl(values.get('check-url') ?? '');
  return values.get('check-address') ?? (typeof target === 'string' ? undefined : target.host);
}

function derive(
  values: ReadonlyMap<string, string>,
  cluster: TargetCluster | undefined,
): Derivation | Failure {
  const ip = values.get('ip') ?? '';

  // No spare would ever serve, so the address would never leave a broken program.
  if (isSameAddress(findCheckedHost(values) ?? '', ip))
    return failWith(
      `stateless cannot send its check to ${ip}, because a spare node does not have that address; use one that each node has, such as check-address=${isIpv4(ip) ? '127.0.0.1' : '::1'}`,
    );

  const familyValues = isIpv4(ip) ? IPV4_VALUES : IPV6_VALUES;

  // After a cut between two nodes without a witness, each would take the address.
  if (!cluster?.hasOneQuorum) return { values: familyValues, notes: [LATE_START_NOTE] };
  return { values: { ...familyValues, ...EARLY_START } };
}

export const STATELESS: Recipe = {
  title: 'Your own application on all hosts',
  page: 'operating/own-application.md#move-the-address-to-a-host-that-serves',
  category: 'Basic',
  summary: 'a systemd unit without data on all nodes, and an address that follows a node where it serves',
  conditions: [
    ...check('boot-start', 'taken-unit'),
    ...ADDRESS_CHECKS,
    {
      text: 'Do not use it for a program with data, or for the address of a primary.',
      reason:
        'With three nodes or a witness, the address does not wait for a fencing, so two hosts can have it for some seconds.',
    },
    {
      text: 'Let the program listen on all addresses, or set the sysctl net.ipv4.ip_nonlocal_bind=1 (for IPv6: net.ipv6.ip_nonlocal_bind=1) on all nodes.',
      reason: 'It also runs on the nodes that lack the address, and only the program knows where it listens.',
    },
  ],
  parameters: {
    unit: {
      ...required(types.UNIT, 'Systemd unit', 'name of the unit, such as haproxy'),
      givesName: true,
    },
    ...ADDRESS,
    nic: optional(types.INTERFACE, 'Network interface', 'network interface'),
    'check-url': required(
      types.CHECK_URL,
      'URL to check',
      'URL that each node requests from itself twice a second, such as http://127.0.0.1:8404/alive',
    ),
    'check-address': optional(
      types.CHECK_ADDRESS,
      'Address for the check',
      'address that gets the request, if it is not the one in that URL',
    ),
    'check-timeout': {
      type: types.CHECK_TIMEOUT,
      label: 'Time limit of the check',
      help: 'the address leaves a node whose answers take twice this time; raise it if an overload slows the program',
      default: '1s',
    },
  },
  takesVariables: true,
  derive,
  // The carrier outweighs the check, and the check a stickiness of 1. A larger default of the cluster would keep the address with a broken program.
  text: `primitive {id}-unit systemd:{unit} params {variables} meta verify-stop=true self-heal=true early-monitor=true \\
  check-url={check-url} check-address={check-address} check-timeout={check-timeout} check-attribute={id}-serves \\
  op start timeout=100s op stop timeout=100s op monitor interval=500ms timeout=30s
clone {id} {id}-unit
primitive {id}-ip ocf:heartbeat:IPaddr2 params ip={ip} cidr_netmask={cidr_netmask} nic={nic} arp_count_refresh={announcements} nodad={nodad} \\
  meta verify-stop=true self-heal=true reset-connections=true resource-stickiness=1 requires={requires} \\
  op start timeout=20s op stop timeout=20s op monitor interval=5s timeout=20s
colocation {id}-ip-with-unit inf: {id}-ip {id}
order {id}-ip-after-unit Optional: {id} {id}-ip
location {id}-serves-preferred {id}-ip rule 1000: {id}-serves eq 1
${formatCarrierWatch({ id: '{id}-carrier', resource: '{id}-ip' })}`,
};
