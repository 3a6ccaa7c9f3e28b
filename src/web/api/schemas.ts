/** The schemas that several routes share. */

import { z } from 'zod';
import { HOLDS } from '../../core/cib/retry-note.ts';
import { CORRECTION_VERBS } from '../../core/health/corrections.ts';
import { NODE_STATES } from '../../core/health/overview.ts';
import { PROBLEM_KINDS } from '../../core/health/problem-table.ts';
import { SERVICE_STATES } from '../../core/health/service-states.ts';
import { VERBS } from '../../planning/base/steps.ts';
import { MAX_COPIES } from '../../planning/edits/scaling.ts';
import { ENTRY_KINDS, ENTRY_OUTCOMES } from '../../planning/history/history-entries.ts';
import { INCIDENT_STATES } from '../../planning/history/incident-summaries.ts';
import { RISK_KINDS } from '../../planning/risks/risk.ts';

export const NAME = z.string().min(1).max(256);
export const NAMES = z.array(z.string());
export const TRIAL = z.strictObject({ ok: z.boolean(), message: z.string() });
export const PROBLEM = z.strictObject({
  line: z.int().optional(),
  object: z.string().optional(),
  message: z.string(),
});

const CELL = z.enum(['running', 'unpromoted', 'promoted', 'busy', 'unknown', 'failed']);

export const OVERVIEW = z.strictObject({
  version: z.string().describe('Version of the configuration: admin_epoch.epoch.num_updates'),
  cluster: z.strictObject({ name: z.string(), dc: z.string().nullable(), quorate: z.boolean() }),
  nodes: z.array(
    z.strictObject({
      name: z.string(),
      kind: z.enum(['cluster', 'remote', 'guest']),
      state: z.enum(NODE_STATES),
      text: z.string().describe('The state in the words of crm_mon'),
      phrase: z.string().describe('The state in the words of the page and of the problems'),
      isStandby: z.boolean().describe('An administrator has put it in standby. It can be offline, too'),
      host: z.string().optional().describe('The node that runs a guest'),
      isReplica: z.boolean().optional().describe('The guest is a container of a bundle'),
      checkedAt: z.string().optional().describe('When the host was last checked (ISO 8601)'),
      active: z.int().describe('Number of active primitives'),
    }),
  ),
  resources: z.array(
    z.strictObject({
      id: z.string(),
      parent: z.string().nullable().describe('Group, clone or bundle that contains the resource'),
      kind: z.enum(['primitive', 'group', 'clone', 'bundle']),
      agent: z.string(),
      address: z.string().optional().describe('The IP address that the primitive provides'),
      tags: z.array(z.string()).optional().describe('Tags of the resource and of its parents'),
      state: z.enum(['running', 'promoted', 'busy', 'off', 'attention', 'unknown', 'failed']),
      remark: z.string().describe('An unusual state in words'),
      cells: z.record(z.string(), CELL).describe('State on each node where the resource is active'),
      service: z
        .strictObject({
          state: z.enum(SERVICE_STATES),
          since: z.string().nullable(),
          parts: NAMES.describe('The primitives that do not serve, or are unstable'),
          lacksPrimary: z.boolean().describe('Only a primary is missing'),
        })
        .optional()
        .describe('Of a top-level resource: whether it serves'),
    }),
  ),
  problems: z.array(
    z.strictObject({
      kind: z.enum(PROBLEM_KINDS),
      severity: z.enum(['failed', 'attention', 'note']),
      subject: z.string().describe('Resource or node; empty for the cluster'),
      resources: z.array(z.string()).describe('The resources that it concerns'),
      nodes: z.array(z.string()).describe('The nodes that it concerns'),
      cause: z.string().describe('A code that tells the causes of one kind apart, or empty'),
      warns: z.boolean().describe('crm_mon -s warns of it'),
      page: z.string().describe('Its page in the manual'),
      text: z.string(),
      details: z.string(),
      command: z.string().describe('Command that corrects it'),
      correction: z
        .discriminatedUnion('kind', [
          z.strictObject({
            kind: z.literal('step'),
            step: z.strictObject({
              verb: z.enum(CORRECTION_VERBS),
              subject: z.string(),
              node: z.string().optional(),
            }),
          }),
          z.strictObject({
            kind: z.literal('update'),
            update: z.string().describe('A statement in crm syntax'),
          }),
        ])
        .optional()
        .describe('That command as data, if it is a step or an update for POST /changes'),
      since: z.string().nullable(),
      failure: z
        .strictObject({
          node: z.string(),
          isBarring: z.boolean().describe('The resource may no longer run there'),
        })
        .optional(),
      retry: z
        .strictObject({
          attempts: z.number(),
          next: z.string().nullable().describe('Time of the next attempt'),
          hold: z.enum(HOLDS).nullable().describe('Why there is no further attempt'),
        })
        .optional(),
    }),
  ),
});

/** More properties are as in `crm_resource --why --output-as=json`. */
const open = <Shape extends z.ZodRawShape>(shape: Shape) =>
  z.object(shape).meta({ additionalProperties: true });

export const ANSWERS = z.array(
  open({
    subject: z.string(),
    statement: z.string(),
    reasons: z.array(open({ kind: z.string(), text: z.string() })),
  }),
);

const YEAR_MS = 366 * 86_400_000;
export const LIFETIME = z
  .int()
  .min(0)
  .max(YEAR_MS)
  .describe('Of a move or ban. Default: an hour; 0: without an end');

export const ROLE = z.enum(['Promoted']).optional().describe('Move or ban only the primary');

export const COPIES = z.int().min(1).max(MAX_COPIES).describe('The number of copies, for scale');

const STEP = z.strictObject({
  verb: z.enum(VERBS),
  subject: NAME,
  node: NAME.optional(),
  role: ROLE,
  lifetimeMs: LIFETIME.optional(),
  copies: COPIES.optional(),
});

export const CHANGE = z.strictObject({
  text: z.string().optional().describe('The whole configuration, in crm syntax or as XML'),
  update: z.string().optional().describe('New and changed objects'),
  steps: z.array(STEP).max(100).optional(),
});

export const DIFFERENCES = z.array(
  z.strictObject({
    id: z.string(),
    before: z.string(),
    after: z.string(),
    changedSecrets: z.array(z.string()).optional().describe('The names of the hidden values that change'),
  }),
);

const ACTION = z.strictObject({
  key: z.string(),
  resource: z.string(),
  operation: z.string(),
  node: z.string(),
  startMs: z.number(),
  durationMs: z.number(),
  isMeasured: z.boolean().describe('Otherwise the duration is the timeout'),
});

const RISKS = z.array(
  z.strictObject({
    kind: z.enum(RISK_KINDS),
    object: z.string(),
    message: z.string(),
    isRefused: z.literal(true).optional().describe('Without ?force, the commit gives the status 409'),
  }),
);

export const PLAN = z.strictObject({
  version: z.string().describe('Of the configuration before the change'),
  problems: z.array(PROBLEM),
  warnings: z.array(PROBLEM),
  risks: RISKS,
  differences: DIFFERENCES,
  effects: z.array(
    z.strictObject({
      kind: z.string(),
      subject: z.string(),
      text: z.string(),
      reason: z.string(),
      isInterruption: z.boolean(),
      isDueAnyway: z.literal(true).optional().describe('The cluster does this without the change, too'),
    }),
  ),
  uncertainties: z
    .array(z.strictObject({ resource: z.string(), followers: NAMES, text: z.string() }))
    .describe('Promotable clones whose agents can choose another primary, and the services that follow it'),
  actions: z.array(
    ACTION.extend({
      after: z.array(z.int()).describe('Positions of the actions that must end first'),
      limitMs: z.number().describe('The longest time in which it can succeed'),
    }),
  ),
  interruptions: z.array(
    z.strictObject({
      resource: z.string(),
      startMs: z.number(),
      durationMs: z.number().nullable(),
      isMeasured: z.boolean().describe('Otherwise timeouts stand in for a part of the duration'),
      boundMs: z.number().nullable().describe('The longest interruption if all actions succeed'),
      measuredMs: z.number().nullable().describe('The duration without the actions that have never run'),
      unmeasured: NAMES.describe('The operations that measuredMs lacks'),
      warmUpMs: z.number().optional().describe('The part of these times from the start to the first answer'),
    }),
  ),
  token: z.string(),
});

export const COMMIT_OPTIONS = z.strictObject({
  plan: z.enum(['', 'true']).optional().describe('Only check the change, and return its plan'),
  token: NAME.optional().describe('Commit only if the plan still has this token'),
  reason: z.string().max(500).optional().describe('For the history'),
  force: z.enum(['', 'true']).optional().describe('Commit despite the risks that refuse the change'),
  mayLose: z
    .string()
    .max(10_000)
    .optional()
    .describe('Logical slots of PostgreSQL that may stay behind, with commas'),
  mayEmpty: z.enum(['', 'true']).optional().describe('A restart of PostgreSQL may empty its unlogged tables'),
});

export const COMMIT = z.strictObject({
  isCommitted: z.boolean(),
  plan: PLAN,
  provisional: z
    .string()
    .optional()
    .describe('A warning: the change is applied, but other nodes can drop it'),
});

export const PRECISION = z.enum(['exact', 'upper-limit', 'lower-limit', 'estimate']);

export const DOWNTIME = z.strictObject({
  since: z.string().describe('The history has no facts about the service before this time'),
  interruptions: z
    .int()
    .describe('Those that have ended, also moves, planned stops and failing checks. A crash loop is one'),
  durationMs: z.number().describe('Their sum'),
  precision: PRECISION,
  unmeasured: z.int().describe('Further interruptions whose begin is unknown, as after a power cut'),
  downSince: z.string().nullable().describe('The begin of an interruption that has not ended'),
});

export const INCIDENT = z.strictObject({
  id: z.string(),
  time: z.string(),
  firstId: z.int().describe('Its entries in the history begin at this id'),
  entryIds: z.array(z.int()).describe('The ids of all its entries in the history'),
  state: z
    .enum(INCIDENT_STATES)
    .describe('routine: nothing has failed. open: a service or node has not returned'),
  title: z.string(),
  cost: z.string().describe('The services that were or are away, in words'),
  causes: NAMES,
  decisions: NAMES,
  actions: z.array(z.strictObject({ time: z.string(), text: z.string(), hasFailed: z.boolean() })),
  absences: z.array(
    z.strictObject({ resource: z.string(), durationMs: z.number().nullable(), precision: PRECISION }),
  ),
});

export const ENTRY = z.strictObject({
  id: z.int(),
  time: z.string(),
  end: z.string().optional().describe('Of a transition, which begins at "time": the time of its last result'),
  kind: z.enum(ENTRY_KINDS),
  text: z.string(),
  details: z.string(),
  isProblem: z.boolean(),
  outcome: z.enum(ENTRY_OUTCOMES).optional().describe('Only of these four. An unfencing has none'),
  isBackground: z
    .literal(true)
    .optional()
    .describe('A promotion score, or a note of an agent or of the cluster'),
  subjects: NAMES,
  differences: DIFFERENCES,
  actions: z.array(ACTION.extend({ failure: z.string().describe('Empty after a success') })),
  lines: z
    .array(z.string())
    .describe(
      'The decisions of a transition with their reasons, the phrases of a change, or the output of a failed agent',
    ),
  down: z
    .array(z.strictObject({ resource: z.string(), since: z.string(), firstId: z.int() }))
    .optional()
    .describe('The services that have been down since this entry, and the first entry of that incident'),
  absences: z
    .array(
      z.strictObject({
        resource: z.string(),
        durationMs: z.number(),
        precision: PRECISION,
      }),
    )
    .describe('The services that a transition has brought back'),
});
