/** Each dialog that edits an object, with a commit of a second user while it is open. Each row has objects of its own. */
import type { Locator, Page } from 'playwright-core';
import type { Change } from '../../src/planning/change.ts';
import { goTo, press } from './browsing.ts';

export interface Row {
  readonly title: string;
  /** The objects at the begin. */
  readonly objects?: string;
  /** Opens the dialog, and fills it in. */
  readonly fill: (page: Page, dialog: Locator) => Promise<unknown>;
  /** The commit of the second user. */
  readonly theirs: Pick<Change, 'update' | 'steps'>;
  /** The main button of the dialog. */
  readonly action: string | RegExp;
  /** The values that the page Draft names as a conflict. The test then chooses "Keep theirs". */
  readonly conflict?: string;
  /** The page's message, if it makes no change. */
  readonly refusal?: RegExp;
  /** The dialog commits by itself. */
  readonly actsAtOnce?: true;
  /** The configuration at the end, with one line for each object. */
  readonly stored: RegExp;
}

const MONITOR = 'op monitor interval=10s timeout=20s';
const SHOW = 'Show the plan';
const ADD = 'Add to draft';

export const define = (id: string, rest = MONITOR): string =>
  `primitive ${id} ocf:test:Echo params word=${id} ${rest}`;

const defineGroup = (id: string): string =>
  [...[1, 2, 3, 4].map(number => define(`${id}${number}`)), `group ${id} ${id}1 ${id}2`].join('\n');

async function openForm(page: Page, title: string, button: string | RegExp): Promise<void> {
  await goTo(page, title);
  await press(page, button);
}

async function openInPanel(page: Page, resource: string, button: string): Promise<void> {
  await goTo(page, 'Overview');
  await page.getByRole('searchbox').fill(resource);
  await page.keyboard.press('Enter');
  await press(page, 'More');
  await press(page, button);
}

async function choose(dialog: Locator, values: Readonly<Record<string, string>>): Promise<void> {
  for (const [name, value] of Object.entries(values))
    await dialog.getByRole('combobox', { name, exact: true }).selectOption(value);
}

const setTimeoutOf = (resource: string) => async (page: Page, dialog: Locator) => {
  await openInPanel(page, resource, 'Operations…');
  await dialog.getByRole('group', { name: 'monitor' }).getByLabel('Timeout').fill('33s');
};

const setOption = (form: string, name: string, value: string) => async (page: Page, dialog: Locator) => {
  await openForm(page, 'Configuration', new RegExp(`^${form} `));
  await dialog.getByLabel(name, { exact: true }).fill(value);
};

const relate =
  (form: string, values: Readonly<Record<string, string>>) => async (page: Page, dialog: Locator) => {
    await openForm(page, 'Configuration', new RegExp(`^${form} `));
    await choose(dialog, values);
  };

const importFile =
  (method: string, edit: (exported: string) => string) => async (page: Page, dialog: Locator) => {
    await goTo(page, 'Configuration');
    const exported = await page.evaluate<string>(
      'fetch("/api/v1/configuration").then(reply => reply.text())',
    );
    const file = { name: 'a.crm', mimeType: 'text/plain', buffer: Buffer.from(edit(exported)) };
    await page.locator('input[type="file"]').setInputFiles(file);
    await choose(dialog, { Method: method });
  };

const OF_RESOURCES: readonly Row[] = [
  {
    title: 'Operations: a new operation and another value of the same one',
    objects: define('ops'),
    fill: setTimeoutOf('ops'),
    theirs: { update: define('ops', `${MONITOR} on-fail=restart op stop interval=0 timeout=77s`) },
    action: SHOW,
    stored: /^primitive ops (?=.*timeout=33s)(?=.*on-fail=restart).* op stop .*timeout=77s/m,
  },
  {
    title: 'Operations: the same timeout',
    objects: define('slow'),
    fill: setTimeoutOf('slow'),
    theirs: { update: define('slow', 'op monitor interval=10s timeout=44s') },
    action: SHOW,
    conflict: 'timeout of monitor of slow',
    stored: /^primitive slow .*timeout=44s/m,
  },
  {
    title: 'Operations: a deleted password',
    objects: define('vault', `passwd=gold ${MONITOR}`),
    fill: setTimeoutOf('vault'),
    theirs: { update: define('vault') },
    action: SHOW,
    stored: /^primitive vault \S+ params word=vault op .*timeout=33s/m,
  },
  {
    title: 'Members: a new member',
    objects: defineGroup('team'),
    fill: async (page, dialog) => {
      await openInPanel(page, 'team', 'Members…');
      await choose(dialog, { 'Add a member': 'team3' });
    },
    theirs: { update: 'group team team4 team1 team2' },
    action: SHOW,
    stored: /^group team team4 team1 team2 team3$/m,
  },
  {
    title: 'Maintenance of a resource: the same maintenance',
    objects: define('rest'),
    fill: page => openInPanel(page, 'rest', 'Maintenance…'),
    theirs: { update: define('rest', `meta maintenance=true priority=3 ${MONITOR}`) },
    action: 'Begin maintenance',
    stored: /^primitive rest .*maintenance=true priority=3/m,
  },
  {
    title: 'Move: a move to another node',
    objects: define('rover'),
    fill: async (page, dialog) => {
      await openInPanel(page, 'rover', 'Move…');
      await choose(dialog, { To: 'two' });
    },
    theirs: { steps: [{ verb: 'move', subject: 'rover', node: 'three', lifetimeMs: 0 }] },
    action: SHOW,
    conflict: 'cli-prefer-rover',
    stored: /^location cli-prefer-rover .*three$/m,
  },
  {
    title: 'Ban: the same ban without an end',
    objects: define('exile'),
    fill: async (page, dialog) => {
      await openInPanel(page, 'exile', 'Ban…');
      await choose(dialog, { From: 'two' });
    },
    theirs: { steps: [{ verb: 'ban', subject: 'exile', node: 'two', lifetimeMs: 0 }] },
    action: SHOW,
    conflict: 'cli-ban-exile-on-two',
    stored: /^location cli-ban-exile-on-two .*-inf: two$/m,
  },
  {
    title: 'Copies: another number',
    objects: `${define('worker')}\nclone workers worker meta clone-max=1`,
    fill: async (page, dialog) => {
      await openInPanel(page, 'workers', 'Copies…');
      await dialog.getByLabel('Copies', { exact: true }).fill('2');
    },
    theirs: { steps: [{ verb: 'scale', subject: 'workers', copies: 3 }] },
    action: SHOW,
    conflict: 'clone-max of workers',
    stored: /^clone workers .*clone-max=3/m,
  },
  {
    title: 'Delete an active resource: a new parameter',
    objects: define('doomed'),
    fill: async (page, dialog) => {
      await openInPanel(page, 'doomed', 'Delete…');
      await press(page, /^Commit, /);
      await dialog.getByLabel(/^Type/).fill('doomed');
    },
    theirs: { update: define('doomed', `meta priority=2 ${MONITOR}`) },
    action: 'Delete',
    conflict: 'doomed',
    stored: /^primitive doomed .*priority=2/m,
  },
];

const OF_SETTINGS: readonly Row[] = [
  {
    title: 'Cluster options: another option',
    fill: setOption('Cluster options', 'no-quorum-policy', 'freeze'),
    theirs: { update: 'property batch-limit=9' },
    action: SHOW,
    stored: /^property (?=.*batch-limit=9).*no-quorum-policy=freeze/m,
  },
  {
    title: 'Resource defaults: the same option',
    fill: setOption('Resource defaults', 'migration-threshold', '5'),
    theirs: { update: 'rsc_defaults migration-threshold=7' },
    action: SHOW,
    conflict: 'migration-threshold of rsc-options',
    stored: /^rsc_defaults .*migration-threshold=7/m,
  },
  {
    title: 'Operation defaults: another first option',
    fill: setOption('Operation defaults', 'timeout', '150s'),
    theirs: { update: 'op_defaults record-pending=true' },
    action: SHOW,
    stored: /^op_defaults (?=.*record-pending=true).*timeout=150s/m,
  },
  {
    title: 'Import, merged: a new value in an object of the file',
    objects: define('filed'),
    fill: importFile('merge', () => define('filed', 'op monitor interval=10s timeout=55s')),
    theirs: { update: define('filed', `meta priority=4 ${MONITOR}`) },
    action: SHOW,
    stored: /^primitive filed .*priority=4 .*timeout=55s/m,
  },
  {
    title: 'Import, replacing everything: a new object',
    fill: importFile('replace', exported => `${exported}tag imported filed\n`),
    theirs: { update: 'tag latecomer filed' },
    action: SHOW,
    stored: /^tag imported filed\ntag latecomer filed$/m,
  },
];

const OF_RELATIONS: readonly Row[] = [
  {
    title: 'location: another score',
    objects: `${define('placed')}\nlocation placed-on-two placed 10: two`,
    fill: relate('location', { Resource: 'placed', On: 'two' }),
    theirs: { update: 'location placed-on-two placed 20: two' },
    action: 'Replace in draft',
    conflict: 'placed-on-two',
    stored: /^location placed-on-two placed 20: two$/m,
  },
  {
    title: 'colocation: the same new constraint with another score',
    objects: `${define('left')}\n${define('right')}`,
    fill: relate('colocation', { Resource: 'left', With: 'right' }),
    theirs: { update: 'colocation left-with-right 20: left right' },
    action: ADD,
    conflict: 'left-with-right',
    stored: /^colocation left-with-right 20: left right$/m,
  },
  {
    title: 'order: the same new constraint, as an optional one',
    fill: relate('order', { First: 'left', 'Then start': 'right' }),
    theirs: { update: 'order left-before-right Optional: left right' },
    action: ADD,
    conflict: 'left-before-right',
    stored: /^order left-before-right Optional: left right$/m,
  },
  {
    title: 'clone: a new value in its primitive',
    objects: define('sheep'),
    fill: relate('clone', { Resource: 'sheep' }),
    theirs: { update: define('sheep', `meta priority=6 ${MONITOR}`) },
    action: ADD,
    stored: /^primitive sheep .*priority=6.*\n(?:.*\n)*clone sheep-clone sheep /m,
  },
  {
    title: 'ticket: the same new constraint with another policy',
    objects: define('sited'),
    fill: async (page, dialog) => {
      await relate('ticket', { Resource: 'sited' })(page, dialog);
      await dialog.getByRole('textbox', { name: 'Ticket' }).fill('north');
    },
    theirs: { update: 'rsc_ticket sited-needs-north north: sited loss-policy=freeze' },
    action: ADD,
    conflict: 'sited-needs-north',
    stored: /^rsc_ticket sited-needs-north .*loss-policy=freeze$/m,
  },
];

const OF_NEW_OBJECTS: readonly Row[] = [
  {
    title: 'Add a group: a group with that name',
    objects: `${define('solo')}\n${define('duo')}`,
    fill: relate('group', { 'Add a member': 'solo' }),
    theirs: { update: 'group solo-group duo' },
    action: ADD,
    refusal: /solo-group.* exists/,
    stored: /^group solo-group duo$/m,
  },
  {
    title: 'Add a resource: a resource with that name',
    fill: async (page, dialog) => {
      await openForm(page, 'Configuration', /^IPaddr2/);
      for (const label of ['Name', 'word']) await dialog.getByLabel(label, { exact: true }).fill('twin');
    },
    theirs: { update: define('twin', `meta priority=8 ${MONITOR}`) },
    action: ADD,
    refusal: /twin.* exists/,
    stored: /^primitive twin .*priority=8/m,
  },
  {
    title: 'Add a fence device: a device with that name',
    fill: async (page, dialog) => {
      await openForm(page, 'Fencing', 'Add a device for two');
      await press(page, /^fence_ipmilan/);
      await dialog.getByLabel('word', { exact: true }).fill('mine');
    },
    theirs: { update: 'primitive fence-two stonith:fence_ipmilan params word=theirs pcmk_host_list=two' },
    action: ADD,
    refusal: /fence-two.* exists/,
    stored: /^primitive fence-two .*word=theirs/m,
  },
  {
    title: 'Add a service: a new object while the plan is shown',
    fill: async (page, dialog) => {
      await openForm(page, 'Configuration', 'Add a service');
      await press(page, /^nginx/);
      await dialog.getByLabel('Address', { exact: true }).fill('192.0.2.80');
      await press(page, 'Next');
    },
    theirs: { update: 'tag bystander filed' },
    action: /^Commit, /,
    actsAtOnce: true,
    stored: /^group nginx .*^tag bystander filed$/ms,
  },
  {
    title: 'Add an alert: an alert with that name',
    fill: async (page, dialog) => {
      await openForm(page, 'Alerts', 'Add an alert…');
      for (const [name, value] of Object.entries({ Name: 'pager', Program: '/bin/mine' }))
        await dialog.getByRole('textbox', { name }).fill(value);
    },
    theirs: { update: 'alert pager /bin/theirs' },
    action: ADD,
    refusal: /pager.* exists/,
    stored: /^alert pager "\/bin\/theirs"/m,
  },
];

const OF_RECIPIENTS_AND_USERS: readonly Row[] = [
  {
    title: 'Delete a recipient: a new recipient',
    objects: 'alert mail /bin/mail to ann to bob',
    fill: async page => {
      await goTo(page, 'Alerts');
      await page.getByRole('row', { name: / ann / }).getByRole('button', { name: 'Delete…' }).click();
    },
    theirs: { update: 'alert mail /bin/mail to cy to ann to bob' },
    action: 'Delete',
    refusal: /changed meanwhile/,
    stored: /^alert mail .* to cy to ann to bob$/m,
  },
  {
    title: 'Add a recipient: another new recipient',
    objects: 'alert chat /bin/chat to dee',
    fill: async (page, dialog) => {
      await openForm(page, 'Alerts', 'Add a recipient to chat');
      await dialog.getByRole('textbox', { name: 'Recipient' }).fill('mine');
    },
    theirs: { update: 'alert chat /bin/chat to dee to theirs' },
    action: ADD,
    stored: /^alert chat .* to dee to theirs to mine$/m,
  },
  {
    title: 'Give a role: another role for that user',
    objects: 'role audit read xpath:/cib',
    fill: async (page, dialog) => {
      await openForm(page, 'Access', 'Give a role…');
      await dialog.getByLabel('User').fill('carol');
    },
    theirs: { update: 'acl_target carol audit' },
    action: ADD,
    conflict: 'acl_target carol',
    stored: /^acl_target carol audit$/m,
  },
];

/** These come last, because they leave a node without services. */
const OF_NODES: readonly Row[] = [
  {
    title: 'Drain without checks: an attribute of the node',
    fill: async (page, dialog) => {
      await goTo(page, 'Overview');
      await press(page, /^three.* active$/);
      await press(page, 'Drain…');
      await choose(dialog, { How: 'standby' });
    },
    theirs: { update: 'node 3: three attributes rack=r3' },
    action: SHOW,
    stored: /^node 3: three (?=.*rack=r3).*standby=on/m,
  },
  {
    title: 'Maintenance of a node: an attribute of the node',
    fill: relate('Maintenance', { Of: 'node two' }),
    theirs: { update: 'node 2: two attributes rack=r2' },
    action: 'Begin maintenance',
    stored: /^node 2: two (?=.*rack=r2).*maintenance=true/m,
  },
  {
    title: 'Maintenance of the cluster: another option',
    fill: page => openForm(page, 'Configuration', /^Maintenance /),
    theirs: { update: 'property batch-limit=11' },
    action: 'Begin maintenance',
    stored: /^property (?=.*batch-limit=11).*maintenance-mode=true/m,
  },
];

export const ROWS: readonly Row[] = [
  ...OF_RESOURCES,
  ...OF_SETTINGS,
  ...OF_RELATIONS,
  ...OF_NEW_OBJECTS,
  ...OF_RECIPIENTS_AND_USERS,
  ...OF_NODES,
];
