/** The paragraphs of docs/reference/events.md. */
import { EVENT_DESCRIPTIONS } from '../../src/core/events/event-descriptions.ts';
import { formatBullets, formatTable } from './markdown.ts';

const formatKinds = (descriptions: Readonly<Record<string, string>>): string =>
  formatBullets(Object.entries(descriptions).map(([kind, text]) => `**\`${kind}\`**: ${text}`));

const ALERTS = [
  '## Alerts',
  'An alert agent runs as `hacluster`, once for each recipient, and is ended after 30 s. A failed agent is logged, and not run again. It gets these variables:',
  formatTable(
    ['`CRM_alert_…`', 'content'],
    [
      ['`kind`', '`incident`, `node`, `fencing`, `resource` or `attribute`'],
      ['`node`', 'the node of the event; for an incident, the node that runs the agent'],
      ['`desc`', 'a summary in one line'],
      [
        '`incident`, `incident_state`',
        'an id that all alerts of an incident share; `open`, `resolved` or `reminder`',
      ],
      [
        '`story`',
        'the story of the incident and the advice for its problems, without the output of agents, in at most 100 lines and 20,000 characters',
      ],
      ['`rc`', '0 after a successful fencing; the exit status of an operation'],
      ['`rsc`, `task`, `target_rc`', 'the resource, its operation, and the expected exit status'],
      ['`attribute_name`, `attribute_value`', 'a changed node attribute'],
      ['`recipient`, `timestamp`', 'the recipient, and the time of the event'],
    ],
  ),
  '`open` comes a few seconds after the cluster has done what it can, or else about 30 s after the fault. It comes again if the incident gets worse. `resolved` comes when the services run, the lost nodes have joined, and the cluster has quorum.',
  'A `reminder` comes once, when a node or a ticket has been in standby for a day, or the cluster, a node or a resource in maintenance. It opens no incident, so its id is new, and no `resolved` follows.',
  'The DC runs the agent. If the network splits, each partition reports its own view. If the DC dies at that moment, the alert can be lost or repeated. After a power cut of all hosts, it comes when the cluster is back.',
  'The sample for a webhook posts JSON with the fields `text`, `cluster`, `kind`, `incident`, `state` and `story`.',
];

const DOWNTIME = [
  '## How the downtime is measured',
  'A service is down from the last moment at which it is known to have worked, to the end of its next start. With a `check-url`, it is down until its first good answer. A promotable clone is down until its next promotion, and any other clone only while no instance runs. An uncertain length has a mark, which is `precision` in JSON:',
  formatBullets([
    '`(estimated)`: its node was lost or fenced.',
    '`(at most)`: it has failed at some time after its last good monitor or answer.',
    '`(at least)`: it is still down, or its host had lost its network before the stop.',
  ]),
  "Writes that wait for a replica do not count. The times follow the DC's clock, so keep the clocks of the nodes synchronized.",
];

const STORAGE = [
  '## Storage',
  'Each node keeps the last 10,000 events, and at most 4 MiB, in `/var/lib/pacemaker/events/events.jsonl`. A node that has lost that file gets the events of its peers.',
  'A program gets the events from `GET /api/v1/history` or `crm history story json`. Its user must be allowed to read the whole CIB, and for the output of agents also to change resources. A later release can add kinds and fields. [The recorder](../internals/recorder.md) has the details.',
];

export const listEventParagraphs = (): readonly string[] => [
  '# Events',
  'The cluster records what happens as *events*. `crm history story`, the page and the alerts join them to *incidents*. An incident begins with a fault or a request, and ends when the scheduler has nothing more to do. Faults and requests that overlap in time are one incident.',
  '## Kinds',
  formatKinds(EVENT_DESCRIPTIONS),
  '## Weaknesses',
  'No operation reports a broken spare or a replica that cannot take over. So the DC records each [problem that alerts](problems.md#kinds) as a *weakness*, once it has lasted for the delay of its kind. Weaknesses that begin together are one incident, until all of them have ended.',
  ...ALERTS,
  ...DOWNTIME,
  ...STORAGE,
];
