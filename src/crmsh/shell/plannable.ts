import { lookUp } from '../../core/base/table.ts';
import { STATEMENT_KEYWORDS } from '../../core/crm-language/parse/parse-configuration.ts';

/**
 * The commands that may run with `--plan`, by level: their only effect is a change of the CIB, or they have none. A command
 * that runs an agent, writes a file or needs a daemon has no plan. So has each new command until it is listed here.
 */
const PLANNABLE: Readonly<Record<string, string>> = {
  root: 'status sweep verify',
  assist: 'template weak-bond',
  cib: 'commit diff list',
  cibstatus: 'node op quorum ticket load origin show run simulate',
  configure: `${STATEMENT_KEYWORDS.join(' ')} show get-property ptest delete rename erase refresh modgroup set schema upgrade
    load edit filter default-timeouts commit verify`,
  maintenance: 'on off',
  node: 'show standby online maintenance ready attribute utilization status-attr server',
  options: 'show check-frequency check-mode force manage-children output sort-elements add-quotes wait set',
  ra: 'classes list providers info',
  resource: `start stop promote demote manage unmanage maintenance move ban clear status locate operations constraints scores
    failcount trace untrace param meta utilization`,
  script: 'list show verify run',
  site: 'ticket',
  template: 'list load show apply',
};

export const hasPlan = (level: string, command: string): boolean =>
  lookUp(PLANNABLE, level)?.split(/\s+/).includes(command) ?? false;
