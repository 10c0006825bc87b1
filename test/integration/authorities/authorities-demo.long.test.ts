/** Runs `vouchsafe demo --authorities`. */
import { expect, test } from 'vitest';
import { vouchsafe } from '../../kit/commands/command-line.ts';

test('in a demo with five companies, the judges pay a silent sale without reading the data', async () => {
  const { code, errors, output } = await vouchsafe(['demo', '--authorities', '5', '--rows', '50', '--json'], { msMax: 1_800_000 });
  expect(code, errors).toBe(0);
  expect(JSON.parse(output).checks).toContain('no judge received the keys');
});

test('refuses too few authorities', async () => {
  expect((await vouchsafe(['demo', '--authorities', '4'])).errors).toContain('--authorities takes 5 to 7');
});
