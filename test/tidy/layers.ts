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
  'core/corosync': ['core/base', 'core/model', 'core/cluster'],
  'core/injection': ['core/base', 'core/xml', 'core/model', 'core/cib', 'core/history', 'core/transition'],
  'core/messages': ['core/base', 'core/xml', 'core/model', 'core/cib', 'core/transition', 'core/cluster'],
  'core/ipc': ['core/base', 'core/xml', 'core/model', 'core/cib', 'core/messages'],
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
    'core/ipc',
    'core/daemons/attributes',
    'core/daemons/cib-manager',
    'core/daemons/controller',
    'core/daemons/fencer',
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
    'core/base',
    'core/xml',
    'core/model',
    'core/cib',
    'core/history',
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
    'core/history',
    'core/corosync',
    // Only the pure rules by which the fencer selects devices.
    'core/daemons',
    'core/daemons/fencer',
  ],
  'core/rehearsal': [
    'core/health',
    'core/base',
    'core/xml',
    'core/model',
    'core/status',
    'core/transition',
    'core/scheduler',
    'core/injection',
    'core/report',
  ],
  'core/crm-language': ['core/base', 'core/xml', 'core/model', 'core/cib'],
  'core/api': ['core/crm-language'],
  system: ['core/*'],
  client: ['core/*', 'system'],
  planning: ['core/*'],
  host: ['core/*', 'system'],
  sim: ['core/*', 'client'],
  tools: ['core/*', 'system', 'client', 'host'],
  crmsh: ['core/*', 'system', 'client', 'planning', 'tools'],
  web: ['core/*', 'system', 'client', 'planning'],
  page: ['core/*', 'planning'],
  playground: ['core/*', 'planning', 'page', 'sim'],
  demo: ['core/*', 'system', 'client', 'host'],
  programs: ['core/*', 'system', 'client', 'planning', 'host', 'tools', 'web'],
  testing: ['core/*', 'system', 'client', 'planning', 'sim', 'web', 'playground'],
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
