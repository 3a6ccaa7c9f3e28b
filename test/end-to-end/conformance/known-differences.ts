/**
 * Records whose answer differs from Pacemaker's, by the subject of their entry in docs/reference/differences.md or in `MINOR_REASONS`.
 * Delete a record as soon as it agrees.
 */
const RECORDS_BY_SUBJECT = {
  'adding a year to a date': ['iso8601-4153cef3', 'iso8601-4501e2f4', 'iso8601-ed734c88'],
  '`pacemakerd --features` and the version of the daemons': [
    'pacemakerd-930c0808',
    'pacemakerd-e268c278',
    'pacemaker-controld-2580013b',
  ],
  '`pacemaker-controld --version` (2.1 only)': ['pacemaker-controld-257ae755'],
  'a node that does not complete its join': ['pacemaker-controld-fbd987d4'],
  'a damaged CIB file or patchset': ['crm_verify-205484d7', 'crm_verify-2c91b33f', 'cibadmin-351e4d57'],
  '`crm_mon` cannot read the CIB file, or may not': [
    'crm_mon-1f68201c',
    'crm_mon-5836aebd',
    'crm_mon-9da74949',
  ],
  '`crm_mon` with a CIB file that violates its schema': ['crm_mon-017e6ca8'],
  'a configuration that violates its schema': [
    'crm_simulate-012f6928',
    'crm_simulate-083a445b',
    'crm_simulate-0f78a559',
    'crm_simulate-19ad4298',
    'crm_simulate-371e22eb',
    'crm_simulate-ff3a28b3',
  ],
  '`--quorum` or `--watchdog` as the only injected change': ['crm_simulate-feba7c2e'],
  'fail counts in a CIB with a feature set before 3.0.13 (2.1 only)': [
    'crm_simulate-6d771595',
    'crm_simulate-7082fc91',
  ],
  '`--save-input` with failed operations': ['crm_simulate-7cb0981f'],
  '`--show-utilization` with bundles or changed private parameters': ['crm_simulate-f42c51a2'],
  '`crm_standby` with a CIB file and without `--node`': ['crm_standby-4c5fc37c', 'crm_standby-c466777c'],
  '`cibadmin --output-as` (2.1 only)': ['cibadmin-b361d018', 'cibadmin-dc399a03'],
  '`stonith_admin --output-as=html`': ['stonith_admin-a8dcbc64'],
};

/** For the differences that the manual lacks. */
export const MINOR_REASONS: Readonly<Record<string, string>> = {
  '`pacemakerd --features` and the version of the daemons': 'They describe what is installed.',
  '`pacemaker-controld --version` (2.1 only)':
    'It is no usage error, because all other daemons have this option.',
  '`crm_mon` with a CIB file that violates its schema':
    'Pacemaker prints nothing, and exits with 0. An empty status misleads.',
  '`--quorum` or `--watchdog` as the only injected change': 'Pacemaker ignores the option.',
  'fail counts in a CIB with a feature set before 3.0.13 (2.1 only)':
    'Pacemaker ignores those that name an operation, but the resource did fail.',
  '`--save-input` with failed operations':
    'Pacemaker adds `rsc-id` and `uname` to their records. These are working data, and no input.',
  '`--show-utilization` with bundles or changed private parameters':
    'Pacemaker 3.0.0 lists the nodes of bundles, which have no capacity, and a note that is not about utilization.',
  '`crm_standby` with a CIB file and without `--node`':
    "Pacemaker looks for a node named -n, the next option of its script. Ours uses the host's name.",
  '`cibadmin --output-as` (2.1 only)': 'It is no usage error, but works as in 3.0.2.',
  '`stonith_admin --output-as=html`':
    'It is missing: `crm_mon --output-as=html --fence-history` has this page.',
};

/** The subject of each record. */
export const KNOWN_DIFFERENCES: Readonly<Record<string, string>> = Object.fromEntries(
  Object.entries(RECORDS_BY_SUBJECT).flatMap(([subject, ids]) => ids.map(id => [id, subject])),
);
