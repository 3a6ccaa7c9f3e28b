/**
 * Who may import whom, besides itself: the table of ARCHITECTURE.md as data. A room is a folder under `src`;
 * `core/*` stands for all rooms of core. The longest name that matches a path is its room.
 */
export const LAYERS: Readonly<Record<string, readonly string[]>> = {
  'core/base': [],
  'core/xml': ['core/base'],
  'core/model': ['core/base'],
  'core/cib': ['core/base', 'core/xml', 'core/model'],
  'core/history': ['core/base', 'core/xml', 'core/model', 'core/cib'],
  'core/status': ['core/base', 'core/xml', 'core/model', 'core/cib', 'core/history'],
  'core/transition': ['core/base', 'core/xml', 'core/model', 'core/cib'],
  'core/scheduler': [
    'core/base',
    'core/xml',
    'core/model',
    'core/cib',
    'core/history',
    'core/status',
    'core/transition',
  ],
  'core/cluster': ['core/base', 'core/model'],
  'core/corosync': ['core/base'],
  'core/simulation': ['core/base', 'core/xml', 'core/model', 'core/cib', 'core/history', 'core/transition'],
  'core/messages': ['core/base', 'core/xml', 'core/model', 'core/cib', 'core/transition', 'core/cluster'],
  'core/daemons': [
    'core/base',
    'core/xml',
    'core/model',
    'core/cib',
    'core/history',
    'core/transition',
    'core/cluster',
    'core/messages',
    'core/daemons',
  ],
  'core/daemons/supervisor': [
    'core/daemons',
    'core/base',
    'core/xml',
    'core/model',
    'core/cib',
    'core/history',
    'core/transition',
    'core/cluster',
    'core/messages',
    'core/daemons/attributes',
    'core/daemons/cib-manager',
    'core/daemons/controller',
    'core/daemons/fencer',
  ],
  'core/report': [
    'core/base',
    'core/xml',
    'core/model',
    'core/cib',
    'core/history',
    'core/status',
    'core/transition',
    'core/scheduler',
    'core/simulation',
  ],
  'core/rehearsal': [
    'core/base',
    'core/xml',
    'core/model',
    'core/status',
    'core/transition',
    'core/scheduler',
    'core/simulation',
    'core/report',
  ],
  client: ['core/*'],
  testing: ['core/*'],
  'testing/web': ['core/*', 'client', 'planning', 'sim', 'web', 'host'],
  host: ['core/*'],
  // Entry points of the daemons, which have the same options as the tools.
  'host/main': ['core/*', 'client', 'host', 'tools', 'web', 'planning'],
  sim: ['core/*', 'client'],
  tools: ['core/*', 'client', 'host'],
  crmsh: ['core/*', 'client', 'host', 'tools', 'crmsh/language', 'crmsh/templates', 'planning'],
  'crmsh/templates': ['core/*'],
  'crmsh/language': ['core/*'],
  planning: ['core/*', 'crmsh/language'],
  web: ['core/*', 'client', 'crmsh/language', 'planning'],
  page: ['core/*', 'crmsh/language', 'crmsh/templates', 'planning'],
  'page/playground': ['core/*', 'crmsh/language', 'planning', 'page', 'sim'],
  demo: ['core/*', 'client', 'host'],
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
