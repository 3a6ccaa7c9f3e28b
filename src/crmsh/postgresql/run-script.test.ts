import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { FACTS } from '../../../test/support/hosts/database-hosts.ts';
import { instant } from '../../core/base/time.ts';
import { performCall } from '../../core/cib/perform-call.ts';
import type { ClientReply, ClientRequest } from '../../core/messages/client.ts';
import { element } from '../../core/xml/element.ts';
import { formatXml } from '../../core/xml/format.ts';
import type { HostCommand } from '../../system/ssh/host-command.ts';
import { DEFAULT_OPTIONS, Session, type ShellIo } from '../session/session.ts';
import { Shell } from '../shell/shell.ts';

const NODES = 'node 1: a\nnode 2: b\nprimitive power stonith:fence_xvm\n';
const DATABASE = `${NODES}primitive db ocf:pacemaker:PostgreSQL params pgdata=/data\nclone postgresql db meta promotable=true
property db-record: db_REPL_INFO="system=7 generation=4 primary=b"\n`;
const COROSYNC = `nodelist {\n${['a', 'b'].map((name, i) => `node {\nname: ${name}\nnodeid: ${i + 1}\nring0_addr: 192.0.2.${i + 1}\n}\n`).join('')}}\n`;
const at = (lsn: number) => ({ system: '7', ancestors: [], timeline: { id: 1, begin: 0 }, lsn });
/** Returns the output, and the changes of the record and of the data. */
async function runScript(
  line: string,
  { text = DATABASE, b = {}, force = false, isLost = false, provisional = '' },
) {
  let { cib } = startOnPaper(
    b === PRIMARY.b ? text.replace(': b', ': b attributes master-db=1') : text,
    instant(Date.UTC(2026, 0, 1)),
  );
  if (isLost) {
    const input = element('node_state', { id: 2, in_ccm: false, crmd: 'offline', expected: 'member' });
    const outcome = performCall(
      cib,
      { operation: 'modify', section: 'status', input },
      { validate: () => [] },
    );
    assert.ok(outcome.ok);
    cib = outcome.cib;
  }
  let output = '';
  let isWatched = false;
  const changes: string[] = [];
  const request = async (call: ClientRequest): Promise<ClientReply> => {
    const states = Object.entries({ a: 'primary', b: 'standby' }).map(([host, value]) =>
      element('attribute', { host, value }),
    );
    isWatched ||= call.kind === 'attribute';
    if (call.kind !== 'cib') return { ok: true, output: element('attributes', {}, states) };
    const outcome = performCall(cib, call, { validate: () => [] });
    if (outcome.ok) cib = outcome.cib;
    if (call.operation !== 'query' && call.section !== 'status')
      changes.push(/generation=[^"]*/.exec(formatXml(cib))?.[0] ?? '');
    return provisional && call.operation !== 'query' ? { ok: true, provisional } : outcome;
  };
  const runCommand = async ({ operation, input, host = 'a' }: HostCommand) => {
    if (input === undefined)
      return { status: 0, errors: '', output: operation?.kind === 'read-file' ? COROSYNC : 'a\na\nb\n' };
    const { givesUp, stopsServer } = JSON.parse(String(input));
    if (givesUp || stopsServer) changes.push(`${host} ${givesUp ?? 'stops'}`);
    return {
      status: 0,
      errors: '',
      output: JSON.stringify({
        ...FACTS,
        role: 'standby',
        isStreaming: true,
        ...(host === 'b' ? b : isWatched && { role: 'primary' }),
      }),
    };
  };
  const write = (part: string) => {
    output += part;
  };
  const io = {
    environment: {},
    writeOutput: write,
    writeError: write,
    runCommand,
    connect: async () => ({ request }),
  };
  await new Shell(new Session(io as unknown as ShellIo, { ...DEFAULT_OPTIONS, force })).executeLine(
    `script run ${line}`,
  );
  return { output, changes };
}

const PRIMARY = { b: { role: 'primary' } };
const NEWER = { b: { mark: at(200) }, force: true };

for (const [line, situation, message, expected] of [
  ['postgresql ip=192.0.2.9', { text: NODES }, /needs values/, []],
  ['postgresql ip=192.0.2.2 primary=a', { text: NODES }, /no free IP address/, []],
  ['postgresql ip=192.0.2.2/24 primary=a', { text: NODES }, /ip=192.0.2.2 is no free IP address/, []],
  ['postgresql ip=db primary=a strict=maybe', { text: NODES }, /"db" for ip.*"maybe" for strict/s, []],
  ['postgresql ip=192.0.2.9 primary=c', { text: NODES }, /no node "c"/, []],
  [
    'postgresql ip=192.0.2.9 primary=b',
    { text: `${NODES}property stonith-enabled=false\n` },
    /needs fencing/,
    [],
  ],
  [
    'postgresql ip=192.0.2.9 primary=a',
    { text: `${NODES}primitive old ocf:heartbeat:pgsqlms params datadir=/data\n` },
    /old manages PostgreSQL/,
    [],
  ],
  ['postgresql primary=a replace=a,b', PRIMARY, /a: primary/, []],
  ['postgresql replace=a --plan', PRIMARY, /a: replace \/data.*Nothing has been changed/s, []],
  ['postgresql replace=a', PRIMARY, /a: replace \/data/, ['a data']],
  ['postgresql replace=b', PRIMARY, /b is the primary/, []],
  ['postgresql replace=a id=postgresql', {}, /has no primary now/, []],
  ['postgresql-takeover primary=a id=postgresql', {}, /confirmed on b.*is lost.*nothing was changed/s, []],
  ['postgresql-takeover primary=a --plan', { force: true }, /is lost/, []],
  ['postgresql-takeover primary=a', NEWER, /promote b, or give them up/, []],
  ['postgresql-takeover primary=a replace=b', NEWER, /b: replace/, ['generation=5 primary=a', 'b data']],
  ['postgresql-takeover id=postgresql primary=a', { force: true, isLost: true }, /b is not fenced yet/, []],
  [
    'postgresql-takeover replace=b primary=a',
    { ...NEWER, provisional: 'no quorum' },
    /not confirmed/,
    ['generation=5 primary=a'],
  ],
  ['postgresql-takeover primary=b', NEWER, /has held newer commits/, ['generation=5 primary=b', 'b mark']],
] as const)
  test(`script run ${line}`, async () => {
    const { output, changes } = await runScript(line, situation);
    assert.match(output, message);
    assert.deepEqual(changes, expected);
  });
