/** Runs a whole trade with real proofs and validators, through `npm run demo`. story-short.test.ts trades on Electron's Node. */

import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, expect, test } from 'vitest';
import { withoutSlowNotices } from '../../kit/commands/command-line.ts';
import { fencedText, sectionText, stepsInReadme } from '../../kit/commands/manual-commands.ts';
import { disableQuickProofs } from '../../kit/runner/quick-proofs.ts';
import { plainNode } from '../../kit/runner/runtime.ts';
import { projectRoot } from '../../tidy/project.ts';

disableQuickProofs();

const folder = mkdtempSync(join(tmpdir(), 'story-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** Each process of the demo appends its runtime and the path of its script to this file. */
const scriptsFile = join(folder, 'scripts');
const noteScript = `data:text/javascript,${encodeURIComponent(`
  import { appendFileSync } from 'node:fs';
  import { isMainThread } from 'node:worker_threads';
  if (isMainThread) appendFileSync(${JSON.stringify(scriptsFile)}, (process.versions.electron ? 'Electron ' : 'Node ') + process.argv[1] + '\\n');`)}`;

test('the demo passes every stage and check', async () => {
  const env = { ...process.env, NODE_OPTIONS: `--import=${noteScript}` };
  const demo = ['scripts/run.mjs', 'demo', '--rows', '600'];
  // The call rejects unless the exit code is 0.
  const { stdout: output, stderr: errors } = await promisify(execFile)(plainNode, demo, { cwd: projectRoot, env });
  expect(withoutSlowNotices(errors)).toBe('');
  expect(output.match(/(?<=^Step )\d+: .*/gm)).toEqual(stepsInReadme().map((title, index) => `${index + 1}: ${title}`));
  expect(output).toContain(fencedText(sectionText('README.md', 'How a trade works'), 'console'));
  expect(output).toContain('9 services run');
  expect(output).toContain('600 rows of 2 columns, without the original file');
  expect(output).toContain('every reading is proved, and three storage nodes promised to deliver');
  expect(output).toContain('checked: the contract refuses the offer: ExclusivelyTaken');
  expect(output).toContain('a chart of 30 points and 20 sample rows');
  expect(output).toContain('checked: the received file equals the sent one');
  // The number in the demo's summary line must equal the number of checks that the demo printed.
  const [, announced] = /^All (\d+) checks passed\./m.exec(output) ?? [];
  expect(output.match(/^ {2}checked: /gm)).toHaveLength(Number(announced));
});

test('every process of the demo has run on plain Node, and each child has started from the bundle', () => {
  const scripts = readFileSync(scriptsFile, 'utf8').trim().split('\n');
  expect(scripts.filter((line) => !line.startsWith('Node '))).toEqual([]);
  expect(new Set(scripts.map((line) => basename(line)))).toEqual(new Set(['run.mjs', 'main.js', 'keeper-process.js', 'prover-process.js']));
});
