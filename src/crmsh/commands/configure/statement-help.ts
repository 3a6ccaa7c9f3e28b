import { RULE_SYNTAX } from '../../session/help-topics.ts';

interface StatementHelp {
  readonly usage: string;
  readonly summary: string;
  readonly help?: string;
}

const ATTRIBUTES = `ATTRIBUTES are NAME=VALUE pairs. A score ("params 3: …") and rules can precede them; they then apply only
while the rules match. "$id=ID" names the list, and "$id-ref=ID" reuses it in another place. A single value can be
named and reused in the same way: $ID:NAME=VALUE, @ID.`;

const RULE_TOPIC = '"crm help rules" explains rules, with examples.';
const SET_TOPIC = '"crm help sets" explains SETS, with examples.';

const RULES = `${RULE_SYNTAX}\n${RULE_TOPIC}`;

const SETS = `More than two resources form resource sets. In "a b c", each resource depends on the previous one.
The members of "( a b )" do not depend on each other. Of "[ a b ]", one active member is enough.
${SET_TOPIC}`;

/** Help for the statements of crm syntax. */
export const STATEMENT_HELP: Readonly<Record<string, StatementHelp>> = {
  primitive: {
    usage: `ID {[CLASS:[PROVIDER:]]TYPE | @TEMPLATE} [description=TEXT] [[params] ATTRIBUTES] [meta ATTRIBUTES]
  [utilization ATTRIBUTES] [operations {$id=ID | $id-ref=ID}] [op NAME [ATTRIBUTES] [op_params …] [op_meta …]] …`,
    summary: 'define a resource',
    help: `TYPE without a class is an OCF agent. The default provider is heartbeat, then pacemaker, then any other
provider that has this agent. A resource that has this agent from heartbeat keeps it. With CIB_file, TYPE means
the same as on a server with the package resource-agents.

The resource gets the monitor and the timeouts that its agent advises or its unit needs, unless you give them.
An address, a database, a file system and an NFS export also get their safe settings. "show ID" has the result.\n\n${ATTRIBUTES}\n\n${RULES}`,
  },
  rsc_template: {
    usage: 'ID [CLASS:[PROVIDER:]]TYPE … (as primitive)',
    summary: 'define a template with common settings of several primitives',
  },
  group: {
    usage: 'ID RSC … [description=TEXT] [params ATTRIBUTES] [meta ATTRIBUTES]',
    summary: 'define a group: resources that run on the same node and start in this order',
  },
  clone: {
    usage: 'ID RSC [description=TEXT] [meta ATTRIBUTES] [params ATTRIBUTES]',
    summary: 'define a clone: a resource that is active on several nodes',
  },
  ms: {
    usage: 'ID RSC [description=TEXT] [meta ATTRIBUTES] [params ATTRIBUTES]',
    summary: 'define a promotable clone',
  },
  bundle: {
    usage: `ID {docker | podman} image=… [NAME=VALUE …] [network … [port-mapping …] …]
  [storage [storage-mapping …] …] [primitive RSC] [meta ATTRIBUTES]`,
    summary: 'define a bundle: containers, optionally with a resource in each',
  },
  location: {
    usage: 'ID {RSC | /REGEX/ | { SETS }} [role=ROLE] [resource-discovery=…] {SCORE: NODE | RULE …}',
    summary: 'define the nodes that a resource prefers or avoids',
    help: `${RULES} ${SET_TOPIC}`,
  },
  colocation: {
    usage: 'ID SCORE: {RSC[:ROLE] WITH[:ROLE] | SETS} [node-attribute=NAME]',
    summary: 'define resources that run on the same node or, with a negative score, on different nodes',
    help: SETS,
  },
  order: {
    usage:
      'ID [Mandatory: | Optional: | Serialize: | SCORE:] {FIRST[:ACTION] THEN[:ACTION] | SETS} [symmetrical=…]',
    summary: 'define the order in which resources start and stop',
    help: SETS,
  },
  rsc_ticket: {
    usage: 'ID TICKET: RSC[:ROLE] … [loss-policy={stop | demote | fence | freeze}]',
    summary: 'define resources that need a ticket',
  },
  monitor: {
    usage: 'RSC[:ROLE] INTERVAL[:TIMEOUT]',
    summary: 'add a monitor operation to a primitive, or replace its advised one',
  },
  node: {
    usage: '[ID: | $id=ID] NAME[:TYPE] [description=TEXT] [attributes ATTRIBUTES] [utilization ATTRIBUTES]',
    summary: 'define a node and its attributes',
  },
  property: {
    usage: '[SET:] [RULE …] NAME=VALUE …',
    summary: 'set cluster properties',
    help: RULES,
  },
  rsc_defaults: {
    usage: '[SET:] [RULE …] NAME=VALUE …',
    summary: 'set defaults for the meta attributes of resources',
    help: RULE_TOPIC,
  },
  op_defaults: {
    usage: '[SET:] [RULE …] NAME=VALUE …',
    summary: 'set defaults for operations',
    help: RULE_TOPIC,
  },
  tag: { usage: 'NAME: ID …', summary: 'define a tag: a name for several objects' },
  fencing_topology: {
    usage: '{LEVEL … | TARGET LEVEL … [TARGET LEVEL …]}',
    summary: 'define the fence devices of nodes and their order',
    help: `LEVEL is DEVICE[,DEVICE …]. All devices of a level must succeed; otherwise the next level is tried.
TARGET is "NODE:", "pattern:REGEX" or "attr:NAME=VALUE". Levels without a target apply to each node that is
configured now.`,
  },
  role: {
    usage: 'ID {read | write | deny} SELECTOR … [{read | write | deny} SELECTOR …]',
    summary: 'define an ACL role: permissions for parts of the CIB',
    help: `SELECTOR is xpath:XPATH, ref:ID, type:ELEMENT [attribute:NAME], or one of the short forms meta:RSC[:NAME],
params:RSC[:NAME], utilization:RSC, location:RSC, property[:NAME], node[:NAME], nodeattr[:NAME], nodeutil[:NAME],
status, cib.`,
  },
  user: { usage: 'NAME role:ROLE …', summary: 'assign ACL roles to a user (old schemas; now acl_target)' },
  acl_target: { usage: 'NAME ROLE …', summary: 'assign ACL roles to a user' },
  acl_group: { usage: 'NAME ROLE …', summary: 'assign ACL roles to a group of users' },
  alert: {
    usage: `ID PATH [attributes …] [meta …] [select {nodes | fencing | resources | attributes [{ NAME … }]} …]
  [to { RECIPIENT [attributes …] [meta …] } …]`,
    summary: 'define an alert agent and its recipients',
  },
  xml: { usage: '<ELEMENT …>', summary: 'define an object in XML' },
};
