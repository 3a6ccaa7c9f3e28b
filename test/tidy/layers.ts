/**
 * Who may import whom, besides itself: the table of ARCHITECTURE.md as data. A room is a folder under `src`;
 * `core/*` stands for all rooms of core. The longest name that matches a path is its room.
 */
export const LAYERS: Readonly<Record<string, readonly string[]>> = {
  'core/base': [],
  'core/xml': ['core/base'],
  'core/model': ['core/base'],
  'core/cib': ['core/base', 'core/xml', 'core/model'],
  'core/operation-history': ['core/base', 'core/xml', 'core/model', 'core/cib'],
  'core/status': ['core/base', 'core/xml', 'core/model', 'core/cib', 'core/operation-history'],
  'core/transition': ['core/base', 'core/xml', 'core/model', 'core/cib', 'core/operation-history'],
  'core/scheduler': [
    'core/base',
    'core/xml',
    'core/model',
    'core/cib',
    'core/operation-history',
    'core/status',
    'core/transition',
  ],
  'core/postgresql': ['core/base', 'core/xml', 'core/cib'],
  'core/cluster': ['core/base', 'core/model'],
  'core/corosync': ['core/base', 'core/model', 'core/cluster'],
  'core/injection': [
    'core/base',
    'core/xml',
    'core/model',
    'core/cib',
    'core/operation-history',
    'core/transition',
  ],
  'core/events': ['core/base', 'core/model'],
  'core/messages': [
    'core/events',
    'core/base',
    'core/xml',
    'core/model',
    'core/cib',
    'core/transition',
    'core/cluster',
  ],
  'core/ipc': ['core/base', 'core/xml', 'core/model', 'core/cib', 'core/messages'],
  'core/daemons': [
    'core/base',
    'core/xml',
    'core/model',
    'core/cib',
    'core/operation-history',
    'core/transition',
    'core/cluster',
    'core/events',
    'core/messages',
    'core/daemons',
  ],
  'core/daemons/recorder': [
    'core/daemons',
    'core/base',
    'core/xml',
    'core/model',
    'core/cib',
    'core/operation-history',
    'core/transition',
    'core/events',
    'core/messages',
    'core/crm-language',
  ],
  'core/daemons/supervisor': [
    'core/daemons',
    'core/base',
    'core/xml',
    'core/model',
    'core/cib',
    'core/operation-history',
    'core/transition',
    'core/cluster',
    'core/messages',
    'core/ipc',
    'core/daemons/attributes',
    'core/daemons/cib-manager',
    'core/daemons/controller',
    'core/daemons/fencer',
    'core/daemons/recorder',
  ],
  'core/daemons/remoted': [
    'core/daemons',
    'core/base',
    'core/xml',
    'core/model',
    'core/messages',
    'core/ipc',
  ],
  'core/report': [
    'core/events',
    'core/base',
    'core/xml',
    'core/model',
    'core/cib',
    'core/operation-history',
    'core/status',
    'core/transition',
    'core/scheduler',
    'core/injection',
  ],
  'core/health': [
    'core/base',
    'core/xml',
    'core/model',
    'core/cib',
    'core/status',
    'core/scheduler',
    'core/report',
    'core/operation-history',
    'core/corosync',
    'core/postgresql',
    'core/events',
    // Only the pure rules by which the fencer selects devices.
    'core/daemons',
    'core/daemons/fencer',
  ],
  'core/rehearsal': [
    'core/cib',
    'core/operation-history',
    'core/health',
    'core/base',
    'core/xml',
    'core/model',
    'core/status',
    'core/transition',
    'core/scheduler',
    'core/injection',
    'core/report',
    // Only the pure rule by which the CIB manager refuses the end of the maintenance mode.
    'core/daemons/cib-manager',
  ],
  'core/healing': [
    ...[
      'core/base',
      'core/xml',
      'core/model',
      'core/cib',
      'core/operation-history',
      'core/status',
      'core/transition',
    ],
    ...['core/scheduler', 'core/injection', 'core/report', 'core/health', 'core/rehearsal'],
    // Only the type of the scheduler's answer.
    'core/daemons',
  ],
  'core/crm-language': ['core/base', 'core/xml', 'core/model', 'core/cib'],
  'core/api': ['core/crm-language'],
  system: ['core/*'],
  planning: ['core/*'],
  client: ['core/*', 'system', 'planning'],
  host: ['core/*', 'system'],
  sim: ['core/*', 'client'],
  postgresql: ['core/*', 'system', 'client'],
  tools: ['core/*', 'system', 'client', 'host', 'postgresql'],
  crmsh: ['core/*', 'system', 'client', 'planning', 'postgresql', 'tools'],
  web: ['core/*', 'system', 'client', 'planning'],
  page: ['core/*', 'planning'],
  playground: ['core/*', 'client', 'planning', 'page', 'sim'],
  demo: ['core/*', 'system', 'client', 'host'],
  programs: ['core/*', 'system', 'client', 'planning', 'host', 'tools', 'web'],
};

/** Packages that a room may import; tests may import more. */
export const PACKAGES: Readonly<Record<string, readonly string[]>> = {
  'core/base': ['re2js'],
  'core/cib': ['@noble/hashes'],
};

/** Each machine is a room of its own: daemons meet only in `core/messages`. */
export const DAEMONS = 'core/daemons';

/**
 * The parts of the scheduler, lowest first: folders, `plan.ts` (its output types), and `.` for the other files at its
 * top. Each part may import only the parts before it.
 */
export const SCHEDULER_PARTS: readonly string[] = [
  'plan.ts',
  'model',
  'assign',
  'actions',
  'constraints',
  'order',
  'graph',
  'variants',
  '.',
  'explain',
];

/** The parts of `crmsh`, lowest first, as the beginnings of their paths. A file belongs to the first match, and imports no later part. */
export const SHELL_PARTS: Readonly<Record<string, RegExp>> = {
  session: /^shell\/(?:session|command|settings|programs|copy)\.ts/,
  hosts: /^hosts\//,
  checks: /^(?:requirements|agents|history)\//,
  'run context': /^procedures\/(?:client|interruption)\.ts/,
  'access to the CIB':
    /^(?:shell\/(?:plan|side-effects)|commands\/(?:tool|list-ids|stop-before-delete|configure\/(?:commit|load|select|show)))\.ts/,
  procedures: /^(?:procedures|setup|sbd|postgresql)\//,
  commands: /^commands\//,
  interpreter: /^/,
};
