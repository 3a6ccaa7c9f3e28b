/** For each rule of the agent: the text of the source that takes it away, the test that must then fail, and its failure. */
export const REMOVED_RULES = {
  1: {
    file: 'core/mariadb/server-options.ts',
    from: "rpl_semi_sync_master_timeout: '4294967295'",
    to: "rpl_semi_sync_master_timeout: '1500'",
    test: 'rule 1',
    failure: /the server does not end the wait/,
  },
  2: {
    file: 'databases/mariadb/agent/accounts.ts',
    from: 'const statements = [',
    to: 'endedUsers.clear();\nhad.clear();\nconst statements = [',
    test: 'rule 2: a former standby',
    failure: /a replica outside of the cluster confirms commits/,
  },
  3: {
    file: 'databases/mariadb/agent/link.ts',
    from: 'if (backlog === undefined) return false;',
    to: 'return false;',
    test: 'rule 3: the relay log outlasts a power cut',
    failure: /lost orders/,
  },
  4: {
    file: 'databases/mariadb/agent/launch.ts',
    from: "? 'wait' : 'keep'",
    to: "? 'wait' : 'cut'",
    test: 'rule 4: a primary without a successor',
    failure: /lost orders/,
  },
  5: {
    file: 'databases/mariadb/agent/role-change.ts',
    from: 'await commitProbe(client);',
    to: '',
    test: 'rule 5',
    failure: /a timeline of its own/,
  },
  6: {
    file: 'databases/mariadb/data-folder.ts',
    from: 'domain = drawId()',
    to: 'domain = 1',
    test: 'rule 6: tables',
    failure: /the domain names the database/,
  },
};
