/** Runs the independent Python program in test/vectors, and compares its results with the stored known answers. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';

const folder = join(import.meta.dirname, '../vectors');

test.each(['identity-based-re-encryption.json', 'formats-crypto.json'])('reference.py reproduces the known answers of %s', (name) => {
  const file = join(folder, name);
  const { about: _about, source: _source, ...known } = JSON.parse(readFileSync(file, 'utf8'));
  // -B keeps Python's compile cache out of the project.
  const output = execFileSync('python3', ['-B', join(folder, 'reference.py'), file], { encoding: 'utf8' });
  expect(JSON.parse(output)).toEqual(known);
});
