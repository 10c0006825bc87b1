/** Tests the sandbox check that runs before the window opens, on systems that allow or forbid user namespaces. */
import { spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { withFolder } from '../../kit/ledger/ledger-network.ts';

test('fails only if user namespaces are forbidden, and then suggests a fix that works', () =>
  withFolder(async (tools) => {
    const folder = join(tools, "Ada's app");
    mkdirSync(folder);
    writeFileSync(join(folder, 'chrome-sandbox'), '');
    const tool = (name: string, text: string) => {
      writeFileSync(join(tools, name), `#!/bin/sh\n${text}\n`);
      chmodSync(join(tools, name), 0o755);
    };
    const shell = (...args: string[]) => spawnSync('sh', args, { env: { PATH: `${tools}:${process.env.PATH}` }, encoding: 'utf8' });
    const check = () => shell('scripts/check-sandbox.sh', folder);
    tool('unshare', 'exit 0');
    expect(check().status).toBe(0);
    tool('unshare', 'exit 1');
    const { status, stderr } = check();
    expect(status).toBe(1);
    tool('sudo', '[ "$1" = chown ] || "$@"');
    expect(shell('-c', stderr.slice(stderr.indexOf('sudo'))).status).toBe(0);
    expect(check().status).toBe(0);
  }));
