/** The commands of `crm` that change a cluster, compared with the release before this one. */
import type { AcceptedDifference, Scenario } from '../scenario.ts';

const declare = (ids: string): string => ids.replace(/(\S+) ?/g, 'primitive $1 ocf:twin:Service\n');
const group = (ids: string): string => `${declare(ids)}group shop ${ids}\n`;

const SHOP = group('disk address database');
const CHAIN = `${declare('disk address database')}
  order disk-first Mandatory: disk address
  order address-first Mandatory: address database
  colocation together inf: database address`;
const PRIMARY = `${declare('store address')}
  clone stores store meta promotable=true
  order promote-first Mandatory: stores:promote address:start
  colocation with-primary inf: address stores:Promoted`;
const TYPING_ERROR = `${declare('disk database')}
  primitive new-address ocf:twin:Service op monitor interval=1h on-fail=restrat
  group shop disk new-address database`;
/** `load push` and `load replace` delete the options that their text lacks. */
const OPTIONS = 'property dc-deadtime=1s load-threshold=10000% stonith-enabled=false';
const PUSH = 'crm configure load push -';
const DELETE = 'crm configure delete --force';

/** By default on one node, with the group `shop`. */
const CHANGES: Readonly<Record<string, Partial<Scenario> & Pick<Scenario, 'steps'>>> = {
  'deletes-last-member': { steps: `${DELETE} database` },
  'deletes-middle-member': { steps: `${DELETE} address` },
  'deletes-first-members': { steps: `${DELETE} disk address` },
  'deletes-group-with-members': { steps: `${DELETE} shop disk address database` },
  'deletes-only-group': { steps: `${DELETE} shop` },
  'deletes-stopped-member': { steps: 'crm resource stop database\ncrm configure delete database' },
  'deletes-link-of-chain': { configuration: CHAIN, steps: `${DELETE} address` },
  'deletes-constraints': { configuration: CHAIN, steps: 'crm configure delete together disk-first' },
  'deletes-member-of-set': {
    configuration: `${declare('disk address database')}order all Mandatory: disk address database`,
    steps: `${DELETE} address`,
  },
  'deletes-member-that-others-follow': {
    configuration: `${SHOP}${declare('web')}order shop-first Mandatory: shop web\ncolocation with-shop inf: web shop`,
    steps: `${DELETE} database`,
  },
  'deletes-member-of-clone': {
    nodes: 2,
    configuration: `${SHOP}clone shops shop`,
    steps: `${DELETE} address`,
  },
  'deletes-primary': { configuration: PRIMARY, steps: `${DELETE} stores store` },
  'deletes-in-maintenance': { steps: `crm configure property maintenance-mode=true\n${DELETE} address` },
  'deletes-and-keeps-orphans': {
    input: 'configure\nproperty stop-orphan-resources=false\ndelete --force database\ncommit',
    steps: 'crm -f -',
  },
  'deletes-and-begins-maintenance': {
    input: 'configure\nproperty maintenance-mode=true\ndelete --force database\ncommit',
    steps: 'crm -f -',
  },
  'erases-and-declares-again': {
    input: `configure\nerase\n${group('disk database')}${OPTIONS}\ncommit`,
    steps: 'crm -f -',
  },
  'pushes-same-text': { input: `${SHOP}${OPTIONS}`, steps: PUSH },
  'pushes-without-address': { input: `${group('disk database')}${OPTIONS}`, steps: PUSH },
  'pushes-other-address': { input: `${group('disk new-address database')}${OPTIONS}`, steps: PUSH },
  'replaces-without-address': {
    input: `node 1: node1\n${group('disk database')}${OPTIONS}`,
    steps: 'crm configure load replace -',
  },
  'updates-parameter': {
    input: 'primitive address ocf:twin:Service params setting=2',
    steps: 'crm configure load update -\ncrm resource param database set live 3',
  },
  'commits-shadow': {
    input: 'cib new trial\nconfigure\ndelete --force address\ncommit\nup\ncib use live\ncib commit trial',
    steps: 'crm -f -',
  },
  'renames-member': { steps: 'crm --force configure rename address service-address' },
  'renames-group': { steps: 'crm --force configure rename shop store' },
  'changes-members': {
    steps: 'crm configure modgroup shop remove address\ncrm configure modgroup shop add address',
  },
  'undoes-new-member': {
    configuration: group('disk database'),
    input: `${declare('address')}group shop disk address database`,
    steps: 'crm configure load update -\ncrm configure undo',
  },
  'undoes-deletion': { steps: `${DELETE} database\ncrm configure undo` },
  'stops-and-starts': { steps: 'crm resource stop address\ncrm resource start address' },
  restarts: { steps: 'crm resource restart database' },
  'unmanages-and-refreshes': {
    steps: 'crm resource unmanage address\ncrm resource refresh database\ncrm resource manage address',
  },
  moves: { nodes: 2, steps: 'crm resource move shop node2\ncrm resource clear shop' },
  'sets-standby': { nodes: 2, steps: 'crm node standby node1\ncrm node online node1' },
  'refuses-active-resource': { steps: 'crm configure delete address\n+ crm configure rename address other' },
  'refuses-unknown-object': { steps: `${DELETE} address adress` },
  'refuses-typing-error': { input: `${TYPING_ERROR}\n${OPTIONS}`, steps: PUSH },
  'refuses-forced-typing-error': {
    input: `${TYPING_ERROR}\n${OPTIONS}`,
    steps: 'crm --force configure load push -',
  },
  'refuses-forced-reference': {
    input: `${group('disk database')}order first Mandatory: address database\n${OPTIONS}`,
    steps: 'crm --force configure load push -',
  },
  'refuses-syntax-error': { input: `${group('disk database')}primitve web ocf:twin:Service`, steps: PUSH },
  'refuses-other-token': { steps: `${DELETE} address --token 0123456789abcdef` },
};

export const scenarios: readonly Scenario[] = Object.entries(CHANGES).map(([name, change]) => ({
  name: `shell-${name}`,
  reference: 'previous',
  nodes: 1,
  configuration: SHOP,
  ...change,
}));

export const accepted: readonly AcceptedDifference[] = [
  {
    row: 'The warnings of an undo',
    step: /^shell-undoes-deletion\/2$/,
    fact: /^command 0 errors$/,
    ours: /^WARNING: database: it has no monitor, so its failure is not noticed\n?$/,
  },
  {
    row: 'The option that answers a question',
    step: /^shell-refuses-active-resource\/1$/,
    fact: /^command 1 errors$/,
    ours: /^ERROR: resource address is active on node node1; "crm --yes" renames it anyway/,
  },
];
