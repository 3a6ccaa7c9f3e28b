/** Opens the files in `test/releases/`, which the demo of each release has written. They must never be edited. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { EventEmitter } from 'node:events';
import { appendFileSync, cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { restoreStatus } from '../../src/core/daemons/cib-manager/storage/saved-status.ts';
import { readResources } from '../../src/core/daemons/controller/node/history.ts';
import { FORMAT_VERSIONS } from '../../src/core/model/formats.ts';
import { pathsOf } from '../../src/core/model/node-paths.ts';
import { formatXml } from '../../src/core/xml/format.ts';
import { ProcessRecords } from '../../src/host/agents/process-records.ts';
import { AttributeStore } from '../../src/host/attribute-store.ts';
import { readConfigurationFile } from '../../src/host/configuration-file.ts';
import { CibFolder } from '../../src/host/disk/cib-folder.ts';
import { EventStore } from '../../src/host/event-store.ts';
import { ActiveResourceStore } from '../../src/host/executor/active-resource-store.ts';
import { QUORUM_CONFIGURATION } from '../../src/host/local-bus/hub.ts';
import { readNodeConfiguration } from '../../src/host/node-configuration.ts';
import { StatusStore } from '../../src/host/status-store.ts';
import { ServiceRecords } from '../../src/host/watch/service-records.ts';
import { readXmlFile } from '../../src/system/input-file.ts';
import { withTemporaryFolder } from '../../src/system/temporary-folder.ts';
import { openEndedSessions } from '../../src/web/ended-sessions.ts';
import { History } from '../../src/web/history.ts';

const SAMPLES = join(import.meta.dirname, '..', 'releases');
const WITHOUT_PROBLEM = { reportProblem: assert.fail, reportUnreadable: assert.fail };

const withSample = (version: string, body: (node: string) => void | Promise<void>) => () =>
  withTemporaryFolder(async folder => {
    cpSync(join(SAMPLES, version), folder, { recursive: true });
    await body(join(folder, 'pannier'));
  });

const readConfigurationSection = (xml: string) =>
  /<configuration>.*<\/configuration>/s.exec(xml)?.[0].replace(/>\s+</g, '><');

for (const version of readdirSync(SAMPLES)) {
  test(
    `${version}: the CIB opens whole`,
    withSample(version, node => {
      const text = readFileSync(join(node, 'cib/cib.xml'), 'utf8');
      const { cib, problems } = new CibFolder(pathsOf(node).cibFolder).load();
      assert.deepEqual(problems, []);
      assert.match(text, /name="precious"/);
      assert.equal(readConfigurationSection(formatXml(cib as never)), readConfigurationSection(text));
    }),
  );

  test(
    `${version}: an input of the scheduler opens`,
    { skip: spawnSync('bzip2', { input: '' }).status !== 0 && 'the program bzip2 is not installed' },
    withSample(version, node => {
      const input = readXmlFile(join(pathsOf(node).schedulerInputFolder, 'pe-input-2.bz2'));
      assert.ok(input.ok, input.message);
      assert.match(formatXml(input.root), /<node_state [^>]*uname="pannier"/);
    }),
  );

  test(
    `${version}: node.json and bus.json open, and a newer version is refused`,
    withSample(version, node => {
      assert.deepEqual(readNodeConfiguration(node).localBus?.node, { id: '1', name: 'pannier' });
      const { nodes } = readConfigurationFile(
        join(node, '../bus.json'),
        'bus configuration',
        QUORUM_CONFIGURATION,
      );
      assert.deepEqual(nodes, [{ name: 'pannier' }]);
      writeFileSync(join(node, 'node.json'), '{"version": 99}');
      assert.throws(() => readNodeConfiguration(node), /node.json: version 99 .* is from a newer release/);
    }),
  );

  test(
    `${version}: the records of the executor open`,
    withSample(version, node => {
      const actions = new ActiveResourceStore({ path: join(node, 'run/begun'), ...WITHOUT_PROBLEM }).read();
      const files = ['res-Web-IP', 'slow'].map(name => readFileSync(join(node, 'run/begun', name), 'utf8'));
      assert.deepEqual(
        actions,
        files.map(text => JSON.parse(text)).map(({ version: _, ...action }) => action),
      );
      // The record gets the id of this process, which has another start time: no process of this machine may be killed.
      const [record = ''] = readdirSync(join(node, 'run/actions'));
      const folder = join(node, 'run/own-actions');
      cpSync(join(node, 'run/actions', record), join(folder, String(process.pid)));
      assert.equal(new ProcessRecords(folder).killLeftovers(assert.fail), 0);
      assert.deepEqual(readdirSync(folder), []);
    }),
  );
}

test(
  '0.1.0: the saved attributes open, and are saved again with a version',
  withSample('0.1.0', node => {
    const path = pathsOf(node).attributeFolder;
    const readFile = () => JSON.parse(readFileSync(join(path, 'attributes.json'), 'utf8'));
    const store = new AttributeStore({ path, ...WITHOUT_PROBLEM });
    const attributes = store.read();
    assert.equal(attributes.length, 3);
    assert.deepEqual(attributes, readFile());
    store.save(attributes);
    assert.deepEqual(readFile(), { version: FORMAT_VERSIONS['saved attributes'], attributes });
  }),
);

const LINEAGES = [
  { version: '0.2.0', cluster: '64eda0eb46f802a0', term: 1798351309067, writes: 42, changedAt: 42 },
  { version: '0.3.0', cluster: '449ef3e9e7de2aee', term: 1798474307394, writes: 54, changedAt: 53 },
  { version: '0.4.0', cluster: 'd43d485d08f4ff4b', term: 1798626157843, writes: 55, changedAt: 55 },
  { version: '0.5.0', cluster: 'b13de186555255cc', term: 1798726483909, writes: 39, changedAt: 38 },
  {
    version: '0.6.0',
    cluster: '6f8514d8b606cb27',
    term: 1798980214590,
    writes: 49,
    changedAt: 47,
    savedAt: 48,
  },
  {
    version: '0.7.0',
    cluster: '18ffce3f3986976f',
    term: 1799075281751,
    writes: 47,
    changedAt: 45,
    savedAt: 46,
  },
  {
    version: '0.8.0',
    cluster: '087a5e8aa6ef317d',
    term: 1799183839832,
    writes: 61,
    changedAt: 59,
    savedAt: 60,
  },
  {
    version: '0.9.0',
    cluster: '95d2c26dc3936980',
    term: 1799530254947,
    writes: 45,
    changedAt: 43,
    savedAt: 44,
  },
];

for (const { version, cluster, term, writes, changedAt, savedAt = changedAt } of LINEAGES) {
  test(
    `${version}: the lineage, the saved status, the attributes and the events open whole`,
    withSample(version, node => {
      const paths = pathsOf(node);
      const { cib, lineage } = new CibFolder(paths.cibFolder).load();
      const mark = { term, writes: changedAt };
      assert.deepEqual(lineage, {
        term,
        writes,
        cluster,
        voters: ['pannier'],
        changed: mark,
        confirmed: mark,
      });
      const status = new StatusStore({ path: paths.statusFolder, ...WITHOUT_PROBLEM }).read();
      assert.deepEqual([...readResources(status).keys()].sort(), ['res-Web-IP', 'slow']);
      const restored = restoreStatus({ cib, lineage: { ...lineage, writes: 0 } }, status);
      assert.equal(restored.lineage.writes, savedAt);
      assert.match(formatXml(restored.cib), /<ticket_state id="site" granted="true"/);
      const saved = JSON.parse(readFileSync(join(paths.attributeFolder, 'attributes.json'), 'utf8'));
      assert.deepEqual(
        new AttributeStore({ path: paths.attributeFolder, ...WITHOUT_PROBLEM }).read(),
        saved.attributes,
      );
      const lines = readFileSync(join(paths.eventFolder, 'events.jsonl'), 'utf8').trim().split('\n');
      assert.deepEqual(
        new EventStore(paths.eventFolder, assert.fail).read(),
        lines.map(line => JSON.parse(line)).map(({ version: _, ...event }) => event),
      );
    }),
  );
}

for (const [version, server, isMain] of [
  ['0.3.0', { pid: 28990, startTime: '1594073' }],
  ['0.4.0', { pid: 5964, startTime: '5214378', image: '7626752 140735486948576 494051328' }],
  ['0.5.0', { pid: 8454, startTime: '2658981', image: '7626752 140731545736048 350965760' }, true],
  ['0.6.0', { pid: 18886, startTime: '1686181', image: '7626752 140726851221520 991977472' }, true],
  ['0.7.0', { pid: 5444, startTime: '198928', image: '7626752 140733084058656 753586176' }, true],
  ['0.8.0', { pid: 4805, startTime: '72408', image: '7626752 140732704732960 575860736' }, true],
  ['0.9.0', { pid: 23805, startTime: '65405', image: '94598157688832 140736704084496 94599338938368' }, true],
])
  test(
    `${version}: the processes of a service open`,
    withSample(version, node => {
      const records = new ServiceRecords(pathsOf(node).agentStateFolder, assert.fail);
      assert.deepEqual(records.get('res-Web'), {
        processes: [server],
        borrowed: [],
        foreign: [],
        foreignObjects: [],
        main: isMain ? [server] : [],
        objects: [],
        disks: [],
        writableMounts: [],
      });
    }),
  );

test(
  '0.3.0: the logouts and the saved CIBs of pacemaker-web open',
  withSample('0.3.0', async node => {
    const { webFolder } = pathsOf(node);
    assert.deepEqual(openEndedSessions(join(webFolder, 'ended-sessions.json')).initial, [
      { id: 'MMIjUUNTlUzr', endsAt: 1798517546 },
    ]);
    const history = new History(new EventEmitter() as never, join(webFolder, 'history'), assert.fail);
    history.journal.addEvents(new EventStore(pathsOf(node).eventFolder, assert.fail).read(), {
      isLive: false,
    });
    const inputs = await Promise.all(history.journal.entries.map(({ id }) => history.readInput(id)));
    assert.match(inputs.join(''), /^<cib .*name="precious".*<\/cib>\s*$/s);
  }),
);

/** Opens the journal after adding a line. */
async function continueJournal(node: string, line: string) {
  const file = join(node, 'web/history/journal.jsonl');
  appendFileSync(file, line);
  const before = readFileSync(file, 'utf8');
  const messages: string[] = [];
  const history = new History(new EventEmitter() as never, join(file, '..'), text => messages.push(text));
  const texts = history.journal.entries.map(({ text }) => text);
  await history.save();
  return { texts, messages, before, after: readFileSync(file, 'utf8') };
}

const ENTRIES = ['cib-bootstrap-options changed', 'slow added'];

test(
  '0.1.0: the journal opens, and stays unchanged',
  withSample('0.1.0', async node => {
    const { texts, messages, before, after } = await continueJournal(node, '');
    assert.deepEqual({ texts, messages }, { texts: ENTRIES, messages: [] });
    assert.equal(after, before);
  }),
);

test(
  'a damaged line of the journal is reported',
  withSample('0.1.0', async node => {
    const { texts, messages } = await continueJournal(node, '{"id":');
    assert.deepEqual(texts, ENTRIES);
    assert.match(messages.join(), /Skipped 1 damaged lines of .*journal.jsonl; the first is line 3/);
  }),
);

test(
  'the journal of a newer release is refused, and stays unchanged',
  withSample('0.1.0', async node => {
    const { texts, messages, before, after } = await continueJournal(node, '{"version":99,"id":3}\n');
    assert.deepEqual({ texts, after }, { texts: [], after: before });
    assert.match(messages.join(), /version 99 of the format "journal" is from a newer release/);
  }),
);

test('docs/internals/formats.md has the version of each format', () => {
  const manual = readFileSync(join(import.meta.dirname, '../../docs/internals/formats.md'), 'utf8');
  for (const [format, version] of Object.entries(FORMAT_VERSIONS))
    assert.ok(manual.includes(`\n| ${format} | ${version} |`), `${format} has version ${version}`);
});
