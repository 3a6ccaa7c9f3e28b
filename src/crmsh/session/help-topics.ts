/** The parts of crm syntax that several statements have, for `help rules` and `help sets`. */

export const RULE_SYNTAX = `RULE is "rule [$id=ID] [$role=ROLE] [SCORE: | ATTRIBUTE:] EXPRESSION [{and | or} EXPRESSION …]".
The default score is inf. EXPRESSION is one of
  ATTRIBUTE [string: | number: | version:]{lt | gt | lte | gte | eq | ne} VALUE
  defined ATTRIBUTE, not_defined ATTRIBUTE
  date lt END, date gt START, date in start=START end=END, date in start=START FIELDS, date spec FIELDS
FIELDS are NAME=VALUE pairs such as hours=9-17. The names are hours, monthdays, weekdays, yeardays, months, weeks,
years and weekyears.`;

const RULES = `A rule tests the attributes of a node, or the time. In a location constraint, it gives its score to each node that
matches. This keeps db off the nodes whose attribute disk is not ssd:

  location db-on-ssd db rule -inf: not_defined disk or disk ne ssd

"crm node attribute node1 set disk ssd" sets such an attribute. Each node also has #uname, its name. With an
attribute in place of the score, each node gets its value of that attribute:

  location db-by-rank db rule rank: defined rank

Before NAME=VALUE pairs, a rule limits when they apply. With this, no service moves back during office hours:

  rsc_defaults office-hours: rule date spec hours=9-16 weekdays=1-5 resource-stickiness=INFINITY

${RULE_SYNTAX}
One rule cannot have both "and" and "or". In a shell, quote the words with # or $.`;

const SETS = `A constraint can name more than two resources, in sets:

  a b c      a sequence: each member depends on the one before it
  ( a b )    the members do not depend on each other
  [ a b ]    the same, and in an order one started member is enough

In an order, each set starts after the one before it. Here db and cache start at the same time, after disk, and web
starts after both:

  order start-shop Mandatory: disk ( db cache ) web

In a colocation, each set follows the one AFTER it, as the first of two resources follows the second. Here web and
mail run with address, and either can stop alone:

  colocation with-address inf: ( web mail ) address

Within a sequence the direction is the opposite, as in a group. Here db follows disk, and web follows db:

  colocation together inf: disk db web

A location constraint has its sets in braces, and applies to each member:

  location not-on-node1 { web mail } -inf: node1

A member can have a role, as in db:Promoted, or in an order an action, as in db:promote. In a shell, quote the brackets.`;

export const HELP_TOPICS: Readonly<Record<string, { readonly summary: string; readonly text: string }>> = {
  rules: { summary: 'conditions on nodes and times', text: RULES },
  sets: { summary: 'constraints on more than two resources', text: SETS },
};
