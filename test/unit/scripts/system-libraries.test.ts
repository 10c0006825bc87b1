/** Tests how the set-up installs system libraries with apt-get. Only one program at a time can use apt-get. */
import { spawn } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, test } from 'vitest';

test('waits while another program installs packages, and prints one message about the wait', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-apt-'));
  const program = join(folder, 'apt-get');
  // The first two calls find apt locked. The third succeeds.
  writeFileSync(
    program,
    `#!/bin/sh\necho x >>"${folder}/calls"\n[ $(wc -l <"${folder}/calls") -gt 2 ] && exit 0\necho "E: Could not get lock /var/lib/dpkg/lock-frontend." >&2\nexit 100\n`,
  );
  chmodSync(program, 0o755);
  const module = new URL('../../../scripts/setup/system-libraries.mjs', import.meta.url);
  const code = `import(${JSON.stringify(module.href)}).then(async ({ aptGet }) => console.log('code', await aptGet(['update'], process.env)))`;
  const child = spawn(process.execPath, ['-e', code], {
    env: { ...process.env, PATH: `${folder}:${process.env.PATH}` },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  expect(await text(child.stdout)).toBe('set-up: another program is installing packages; waiting until it is done\ncode 0\n');
  rmSync(folder, { recursive: true });
});
