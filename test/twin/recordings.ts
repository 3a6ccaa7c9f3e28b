/** Observations as files: those of Pacemaker and of the release before in `recordings/`, and the last ones of this project in a cache. */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';
import type { Observation } from './cluster.ts';
import { listLines, type Scenario } from './scenario.ts';

/** The oldest first. */
const PACEMAKER_RELEASES = ['2.1', '3.0'] as const;
/** The release before this one, of this project. */
const OWN_RELEASE = 'previous';
export const RELEASES = [...PACEMAKER_RELEASES, OWN_RELEASE] as const;
export type Release = (typeof RELEASES)[number];
export type Source = Release | 'lab' | 'replay';

export const listReferences = ({ reference }: Scenario): readonly Release[] =>
  reference === undefined ? PACEMAKER_RELEASES : [OWN_RELEASE];

export interface Recording {
  /** Of the metadata of the real agents, which are not kept. */
  readonly metadataDigest: string;
  /** As observed: a change of the normalisation needs no new recording. */
  readonly observations: readonly Observation[];
}

export const RECORDING_FOLDER = join(import.meta.dirname, 'recordings');
export const CACHE_FOLDER = join(import.meta.dirname, '../../node_modules/.cache/twin');

const findFile = ({ name }: Scenario, source: Source): string =>
  join(source === 'lab' || source === 'replay' ? CACHE_FOLDER : RECORDING_FOLDER, source, `${name}.json.br`);

/** Comments and indentation do not count. */
function digestScenario(scenario: Scenario): string {
  const fields = Object.entries(scenario)
    .filter(([name]) => name !== 'name')
    .map(
      ([name, value]) => `${name} ${JSON.stringify(typeof value === 'string' ? listLines(value) : value)}`,
    );
  return createHash('sha256').update(fields.sort().join('\n')).digest('hex').slice(0, 16);
}

export function saveRecording(scenario: Scenario, source: Source, recording: Recording): void {
  const file = findFile(scenario, source);
  mkdirSync(dirname(file), { recursive: true });
  const text = JSON.stringify({ digest: digestScenario(scenario), ...recording });
  const params = { [constants.BROTLI_PARAM_QUALITY]: source === 'replay' ? 1 : 9 };
  writeFileSync(file, brotliCompressSync(text, { params }));
}

/** Returns `undefined` if there is no recording, or if the scenario has changed since. */
export function loadRecording(scenario: Scenario, source: Source): Recording | undefined {
  const file = findFile(scenario, source);
  if (!existsSync(file)) return undefined;
  const { digest, ...recording } = JSON.parse(brotliDecompressSync(readFileSync(file)).toString());
  return digest === digestScenario(scenario) ? recording : undefined;
}
