import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PAGES, readFile } from './pages.ts';

/** The file in `src` and the constant for each row of the table. */
const CONSTANTS = {
  'characters of the CIB, without the operation histories': 'core/cib/limits.ts MAX_CIB_LENGTH',
  'characters of the operation histories': 'core/cib/limits.ts MAX_HISTORY_LENGTH',
  'bytes of a message to or from a remote node, such as the CIB, also after decompression':
    'core/messages/remote-frame.ts MAX_FRAME_BYTES',
  'characters of one request': 'core/messages/client.ts MAX_REQUEST_LENGTH',
  'bytes of an input file, also after decompression': 'core/base/encoding.ts MAX_INPUT_BYTES',
  'characters of a file for `crm apply`': 'planning/apply/file-size.ts MAX_FILE_LENGTH',
  'words of such a file': 'planning/apply/file-size.ts MAX_FILE_WORDS',
  'statements of such a file, with those that its recipe lines give':
    'planning/apply/file-size.ts MAX_FILE_STATEMENTS',
  'levels of nested elements in the CIB': 'core/xml/printable.ts MAX_LEVELS',
  'characters of the name of a node': 'core/base/shape.ts MAX_NAME_LENGTH',
  'characters of a regular expression': 'core/base/pattern.ts MAX_LENGTH',
  'elements that one XPath query visits': 'core/xml/xpath/work.ts MAX_WORK',
  'characters of all node attributes': 'core/daemons/attributes/table.ts MAX_TABLE_LENGTH',
  'changes that wait on one node': 'core/daemons/cib-manager/writes/write.ts MAX_UNSENT',
  'clients of one `pacemakerd`': 'host/ipc/client-listener.ts MAX_CLIENTS',
  'open requests of one client': 'host/ipc/client-listener.ts MAX_OPEN_REQUESTS',
  'bytes that a client has not read': 'host/ipc/line-channel.ts MAX_BACKLOG_BYTES',
  'scheduler runs in a row without a cause':
    'core/daemons/controller/dc/transition-requests.ts MAX_FOLLOW_UPS',
  "bytes of an agent's output, for each stream": 'host/agents/agent-process.ts MAX_OUTPUT_BYTES',
  'results that the executor keeps without `pacemakerd`':
    'core/daemons/executor/result.ts MAX_UNACKNOWLEDGED',
  '`monitor-retries`': 'core/model/executor-options.ts MAX_MONITOR_RETRIES',
  'processes of one service that `early-monitor` watches': 'host/watch/process-watch.ts MAX_PROCESSES',
  'alert agents that run at once': 'core/daemons/executor/alerts.ts MAX_RUNNING',
  'alerts that wait': 'core/daemons/executor/alerts.ts MAX_WAITING',
  'entries of the fencing history': 'core/daemons/fencer/operation.ts MAX_HISTORY',
  'backups of the CIB': 'core/cib/files/store.ts MAX_BACKUPS',
  'bytes of a log of the demo': 'host/log-file.ts MAX_FILE_BYTES',
  'bytes that wait for a stalled log': 'system/line-writer.ts MAX_WAITING_BYTES',
  'bytes of a request to the HTTP API': 'web/api/route.ts MAX_BODY_BYTES',
  'event streams of `pacemaker-web`': 'web/events.ts MAX_STREAMS',
  'event streams of one user': 'web/events.ts MAX_STREAMS_OF_USER',
  'links between two hosts': 'core/corosync/links.ts MAX_LINKS',
  'seconds of waiting for one other `crm cluster join` or `crm corosync link`':
    'crmsh/setup/configuration-lock.ts MAX_WAIT_SECONDS',
  'disks of `sbd`': 'crmsh/setup/sbd/setup.ts MAX_DISKS',
};

const UNITS = { Ki: 2 ** 10, Mi: 2 ** 20, MEBIBYTE: 2 ** 20 };

const multiply = (factors: readonly string[]): number =>
  factors.reduce((product, factor) => product * (UNITS[factor] ?? Number(factor.replace(/[_,]/g, ''))), 1);

function readConstant(place: string): number {
  const [file, name] = place.split(' ');
  const [, value = 'missing'] = new RegExp(`const ${name} = (.*);`).exec(readFile(`src/${file}`)) ?? [];
  return multiply(value.split(' * '));
}

test('the tables of limits have the values of the code', () => {
  const tables = ['docs/reference/limits.md', 'docs/internals/limits.md']
    .map(path => PAGES.get(path))
    .join('\n');
  const rows = [...tables.matchAll(/^\| (.*?) \| (\d.*?) \|/gm)];
  assert.deepEqual(
    rows.map(([, subject, limit]) => [subject, multiply(limit.split(' '))]).sort(),
    Object.entries(CONSTANTS)
      .map(([subject, place]) => [subject, readConstant(place)])
      .sort(),
  );
});
