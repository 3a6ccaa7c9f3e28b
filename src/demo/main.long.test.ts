import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { findCommandFolder } from '../system/project-folder.ts';
import { withTemporaryFolder } from '../system/temporary-folder.ts';
import { chooseNodeNames, createFolders } from './layout.ts';

test('a start in the folder of an earlier demo says first that its history is deleted', () =>
  withTemporaryFolder(async folder => {
    createFolders({ folder, nodes: chooseNodeNames(1) });
    const words = ['--dir', folder, '--nodes', '1', '--check', '--timeout', '600'];
    const { stdout } = await promisify(execFile)(join(findCommandFolder(), 'pacemaker-demo'), words);
    assert.match(stdout, /^Each start creates a new cluster: .* history .* deleted\.\nStarting /);
  }));
