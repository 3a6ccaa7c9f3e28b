import assert from 'node:assert/strict';
import { test } from 'node:test';
import { expectDefined } from '../../base/assert.ts';
import { withAttributes } from '../../xml/element.ts';
import { emptyCib } from '../empty.ts';
import { ensureSection } from '../sections.ts';
import { applyPatchset, requireConfiguration } from './apply.ts';
import { createPatchset } from './create.ts';

test('a patchset for a configuration applies after a change of the status, but not of the configuration', () => {
  const cib = emptyCib({ epoch: 3 });
  const patchset = requireConfiguration(
    expectDefined(createPatchset(cib, ensureSection(cib, 'tags'), { withoutVersions: true }), 'patchset'),
    cib,
  );
  assert.ok('name' in applyPatchset(withAttributes(cib, { num_updates: 9 }), patchset));
  assert.ok('refusal' in applyPatchset(withAttributes(cib, { epoch: 4 }), patchset));
});
