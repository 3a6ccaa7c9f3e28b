/**
 * Replays recorded calls of Pacemaker's commands against a build: every tenth of 2,945, because each starts a process.
 * `npm run conformance` replays them all.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { readDifferences } from '../../manual/differences.ts';
import { CONFORMANCE_FOLDER, skipWithoutConformance } from '../../support/data/reference-data.ts';
import { Installation } from '../installation.ts';
import { KNOWN_DIFFERENCES, MINOR_REASONS } from './known-differences.ts';

const CHECKER = join(CONFORMANCE_FOLDER, 'cli/check.mjs');
const SAMPLE_INTERVAL = process.env.PACEMAKER_ALL_RECORDS === '1' ? 1 : 10;

interface Verdict {
  readonly id: string;
  /** `agree`, or the part of the answer that differs. */
  readonly difference: string;
  readonly commandLine: string;
}

const describeVerdict = ({ id, difference, commandLine }: Verdict): string =>
  `${id} (${difference}): ${commandLine}`;
const isKnown = ({ id }: Verdict): boolean => KNOWN_DIFFERENCES[id] !== undefined;
const agrees = ({ difference }: Verdict): boolean => difference === 'agree';

/** The calls were recorded on a host with the plugins of cluster-glue, and without a running systemd. */
const needsOtherHost = ({ commandLine }: Verdict): boolean =>
  (commandLine.includes('--list-standards') && existsSync('/run/systemd/system')) ||
  (/--show-metadata '?stonith:(?!fence_)/.test(commandLine) && !existsSync('/usr/sbin/stonith'));

/** These calls print scores of a rule for office hours (9 to 17 UTC, Monday to Friday), and were recorded at another time. */
const OUTSIDE_OFFICE_HOURS: ReadonlySet<string> = new Set([
  'crm_simulate-04d87c87',
  'crm_simulate-822e4801',
  'crm_simulate-e8c476a9',
]);

const isInOfficeHours = (date: Date): boolean =>
  date.getUTCDay() >= 1 && date.getUTCDay() <= 5 && date.getUTCHours() >= 9 && date.getUTCHours() < 17;

test('the commands answer like those of Pacemaker', { skip: skipWithoutConformance }, context => {
  const start = new Date();
  const needsOtherTime = ({ id }: Verdict) =>
    OUTSIDE_OFFICE_HOURS.has(id) && [start, new Date()].some(isInOfficeHours);
  const verdicts = checkCommands().filter(verdict => !needsOtherHost(verdict) && !needsOtherTime(verdict));
  assert.notEqual(verdicts.length, 0);
  context.diagnostic(`${verdicts.filter(agrees).length} of ${verdicts.length} records agree`);
  for (const verdict of verdicts.filter(verdict => agrees(verdict) && isKnown(verdict)))
    context.diagnostic(`agrees now, delete it from known-differences.ts: ${describeVerdict(verdict)}`);
  const differences = verdicts.filter(verdict => !agrees(verdict) && !isKnown(verdict));
  assert.deepEqual(differences.map(describeVerdict), [], `new differences; see "node ${CHECKER} --show ID"`);
});

test('each known difference has its reason either in the manual or among the minor ones', () => {
  const manual = readDifferences();
  assert.deepEqual(
    new Set(Object.values(KNOWN_DIFFERENCES).filter(subject => !manual.includes(`\n- **${subject}**: `))),
    new Set(Object.keys(MINOR_REASONS)),
  );
});

function checkCommands(): readonly Verdict[] {
  const installation = new Installation();
  installation.switchVersion();
  const results = join(installation.folder, 'results');
  try {
    const { stderr } = spawnSync(
      process.execPath,
      [CHECKER, `--subject=${installation.programFolder}`, `--every=${SAMPLE_INTERVAL}`, `--keep=${results}`],
      { encoding: 'utf8' },
    );
    assert.equal(stderr, '');
    return readFileSync(join(results, 'verdicts.tsv'), 'utf8')
      .trimEnd()
      .split('\n')
      .map(line => {
        const [difference = '', id = '', commandLine = ''] = line.split('\t');
        return { difference, id, commandLine };
      });
  } finally {
    installation.remove();
  }
}
