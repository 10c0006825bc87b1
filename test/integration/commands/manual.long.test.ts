/**
 * Types every line of the manual's `sh` blocks into bash, in the order of the pages, and then its example of a share. Needs jq.
 * The test only adds the passphrases, and replaces words in capitals with what earlier commands printed.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, globSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, test, vi } from 'vitest';
import { sectionCommands, shellLines } from '../../kit/commands/manual-commands.ts';

const project = fileURLToPath(new URL('../../..', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'manual-'));
const sample = 'resources/sample/machine-temperature.csv';
const services: ChildProcess[] = [];
let printed = '';

/** Where each placeholder comes from. The newest match counts. */
const placeholders: Readonly<Record<string, RegExp>> = {
  CODE: /(?:the network's|Your) code: (\S+)$/gm,
  REQUEST: /^request (0x[0-9a-f]{64})$/gm,
  DATASET: /^dataset (0x[0-9a-f]{64})$/gm,
  OFFER: /^offer (\d+)$/gm,
};

/** The command `vouchsafe`, with the passphrases that a reader would type at the prompts. */
const command = `#!/bin/bash
more=()
case " $* " in
  *" --passphrase-"*) ;;
  *home\\ *) more+=(--passphrase-fd 8) ;;
esac
ELECTRON_RUN_AS_NODE=1 exec "${process.execPath}" "${join(project, 'build/cli/main.js')}" "$@" "\${more[@]}" 8< passphrase
`;

function start(script: string) {
  const child = spawn('bash', ['-e', '-o', 'pipefail', '-c', script], {
    cwd: folder,
    env: { ...process.env, PATH: `${join(folder, 'bin')}:${process.env.PATH}` },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let text = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (chunk: Buffer) => {
      text += chunk.toString();
    });
  return { child, transcript: () => text };
}

async function typeLines(lines: readonly string[]): Promise<void> {
  for (const line of lines) {
    const typed = line.replace(/\b[A-Z]{4,}\b/g, (word) => {
      const source = placeholders[word];
      return (source && [...printed.matchAll(source)].at(-1)?.[1]) ?? word;
    });
    if (line.endsWith('# leave it running')) {
      const { child, transcript } = start(`exec ${typed}`);
      services.push(child);
      const ready = line.includes('node up') ? 'The node is running.' : 'ready: ';
      await vi.waitUntil(() => child.exitCode !== null || transcript().includes(ready), { timeout: 600_000, interval: 200 });
      expect(child.exitCode, `${typed}\n${transcript()}`).toBeNull();
    } else {
      // Each line has its own shell, so a file carries the variables from line to line.
      const { child, transcript } = start(`. ./variables\n${typed}\nset | sed -n '/^[a-z]*=/p' > variables`);
      const [code] = await once(child, 'close');
      expect(code, `${typed}\n${transcript()}`).toBe(0);
      printed += transcript();
    }
  }
}

async function stop(children: readonly ChildProcess[]): Promise<void> {
  for (const child of children.toReversed()) if (child.kill('SIGTERM')) await once(child, 'exit');
}

afterAll(async () => {
  await stop(services);
  rmSync(folder, { recursive: true, force: true });
});

test('every command of the manual succeeds, and the buyer gets the table', async () => {
  mkdirSync(join(folder, 'bin'));
  writeFileSync(join(folder, 'bin', 'vouchsafe'), command, { mode: 0o755 });
  writeFileSync(join(folder, 'passphrase'), 'the passphrase of every home\n');
  writeFileSync(join(folder, 'variables'), '');
  cpSync(join(project, sample), join(folder, sample));
  // manual-sql.long.test.ts follows the commands of that page through to a subscriber.
  const pages = readdirSync(join(project, 'docs/manual'))
    .filter((page) => page !== 'machines.md')
    .toSorted();
  await typeLines(pages.flatMap((page) => shellLines(`docs/manual/${page}`)));
  const linesIn = (path: string) => readFileSync(path, 'utf8').trim().split('\n').length;
  expect(linesIn(join(folder, 'table.csv'))).toBe(linesIn(join(project, sample)));
});

test("the manual's share delivers the readings", async () => {
  // The example needs only the node, which was started first.
  await stop(services.splice(1));
  await typeLines(sectionCommands('docs/manual/share.md', 'On the command line'));
  const tables = () => globSync('readings/**/*.{csv,parquet}', { cwd: folder });
  await expect.poll(tables, { timeout: 600_000 }).not.toEqual([]);
});
