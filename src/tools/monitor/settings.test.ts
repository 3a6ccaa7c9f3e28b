import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseCommandLine } from '../shared/command-line.ts';
import { definition } from './definition.ts';
import { applyKey, formatKeyHelp } from './keys.ts';
import { getSettings } from './settings.ts';

const parseSettings = (...args: string[]) => getSettings(parseCommandLine(definition, args), 'text');
const parseSections = (...args: string[]) => [...parseSettings(...args).sections].sort().join(' ');

const DEFAULT_SECTIONS =
  'counts dc failures fencing-failed fencing-pending maint-mode nodes resources stack times';

test('by default, text shows the most important sections and XML shows all', () => {
  assert.equal(parseSections(), DEFAULT_SECTIONS);
  const { sections, view } = getSettings(parseCommandLine(definition, []), 'xml');
  assert.ok(sections.has('bans') && sections.has('operations') && view.inactive);
});

test('--include and --exclude are applied in the given order', () => {
  assert.equal(parseSections('--exclude=all', '--include=nodes,tickets'), 'nodes tickets');
  assert.equal(parseSections('--include=nodes', '--exclude=all'), '');
  assert.equal(parseSections('-U', 'all', '-I', 'default'), DEFAULT_SECTIONS);
  assert.equal(parseSections('--exclude=none', '--exclude=summary,fencing').includes('stack'), false);
});

test('the error for an unknown section lists all sections', () => {
  assert.throws(
    () => parseSections('--include=foo'),
    /--include options: all, attributes, bans\[:PREFIX\], counts/,
  );
  assert.throws(() => parseSections('--exclude=default'), /--exclude options: all, attributes, bans, counts/);
});

test('some options add a section', () => {
  const defaultSections = DEFAULT_SECTIONS.split(' ');
  const getAddedSections = (option: string) =>
    [...parseSettings(option).sections].filter(section => !defaultSections.includes(section)).sort();
  assert.deepEqual(getAddedSections('-f'), ['failcounts']);
  assert.deepEqual(getAddedSections('-t'), ['operations']);
  assert.deepEqual(getAddedSections('-m'), ['fencing-succeeded']);
  assert.deepEqual(getAddedSections('-cAoL').sort(), ['attributes', 'bans', 'operations', 'tickets']);
  assert.equal(parseSettings('-Lcli-').view.banPrefix, 'cli-');
  assert.equal(parseSettings('--include=bans:cli-').view.banPrefix, 'cli-');
  assert.equal(parseSettings('-m3').isFullFencingHistory, true);
  assert.equal(parseSections('-m0').includes('fencing'), false);
  assert.throws(() => parseSettings('-m4'), /0-3/);
});

test('a key switches its part of the display on and off', () => {
  const settings = parseSettings();
  for (const key of 'cfnorRtALDbj') {
    const changedSettings = applyKey(settings, key);
    assert.notDeepEqual(changedSettings, settings, key);
    assert.deepEqual(applyKey(changedSettings, key).view, settings.view, key);
  }
  assert.deepEqual(applyKey(settings, 'x'), settings);
});

test('the key m selects the next level of the fencing history', () => {
  let settings = parseSettings('-m0');
  const levels: string[] = [];
  for (let i = 0; i < 4; i += 1) {
    settings = applyKey(settings, 'm');
    levels.push(
      [...settings.sections].filter(section => section.startsWith('fencing')).length +
        (settings.isFullFencingHistory ? '+' : ''),
    );
  }
  assert.deepEqual(levels, ['2', '3', '3+', '0']);
});

test('a star marks the keys that are switched on', () => {
  assert.match(formatKeyHelp(parseSettings('-r')), /^\* r: inactive resources$/m);
  assert.match(formatKeyHelp(parseSettings()), /^ {2}r: inactive resources$/m);
});
