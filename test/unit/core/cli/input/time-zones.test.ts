/** Tests that the commands which send or sell readings refuse a time without a zone. */
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { vouchsafe } from '../../../../kit/commands/command-line.ts';

const home = join(tmpdir(), 'time-zones-missing-home');

test.each([
  'fleet supply presses --source hall --from 2027-03-01',
  'fleet supplied answer presses --from 2027-03-01T08:00',
  'fleet supplied correct presses press1 --without oil --from 2027-03-01',
  'feed add press --source hall --columns oil --period 1h --price 1 --from 2027-03-01',
  'source import hall --until 2027-03-02T00:00Z --from 2027-03-01T00:00',
  'source import hall --from 2027-03-01T00:00Z --until 2027-03-02T00:00',
])('does not guess the time zone of: %s', async (line) => {
  const errorsOf = async (typed: string) =>
    (await vouchsafe([...typed.split(' '), '--home', home], { passphrase: 'a passphrase of a test' })).errors;
  expect(await errorsOf(line)).toContain('needs a time zone');
  expect(await errorsOf(line.replace(/\S+$/, '2027-03-01T08:00-08:00'))).not.toContain('needs a time zone');
});
