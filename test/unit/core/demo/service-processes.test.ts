/** Tests how the command line waits for a service that prints many log lines while it starts. */
import { spawn } from 'node:child_process';
import { expect, onTestFinished, test } from 'vitest';
import { ready, stopService } from '../../../../core/demo/service-processes.ts';

test('counts "ready" lines that are far apart in the output', async () => {
  const program = "console.log('ready: a\\n' + 'log line\\n'.repeat(2000) + 'ready: b'); setTimeout(() => {}, 60_000)";
  const child = spawn(process.execPath, ['-e', program]);
  onTestFinished(() => stopService(child));
  await expect(ready(child, 'validator', 2)).resolves.toBeUndefined();
});
