import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatOtherLicences } from './licences.ts';

test('a package that only names the MIT licence gets its text', () => {
  assert.match(
    formatOtherLicences(['node_modules/@nodable/entities']),
    /==== @nodable\/entities .*\n\nCopyright \(c\) \w.*\n\nPermission is hereby granted/,
  );
});
