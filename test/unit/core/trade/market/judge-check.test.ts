/** A member risks money only if the judges who answer with its protocol number can decide the sale. */
import { expect, test } from 'vitest';
import { AppError } from '../../../../../core/base/app-error.ts';
import { say } from '../../../../../core/base/sentence.ts';
import type { PanelClient } from '../../../../../core/platform/clients/panel.ts';
import { checkJudges, requireJudges } from '../../../../../core/trade/market/judge-check.ts';

const text = { what: 'It runs another version.', consequence: 'Nothing was changed.', remedy: 'Ask it to update.' };
const refusal = new AppError('SERVICE_FAILED', text);
const outdated = new AppError('SERVICE_OUTDATED', text);

/** Returns five authorities. The network file lists those in `answers`, which says whether each one answers, or gives its error. */
function authorities(answers: Record<string, boolean | AppError>): PanelClient {
  const members = Object.keys(answers).map((name) => ({ name, account: name }));
  const clientOf = ({ name }: { name: string }) => ({
    ping: () => (answers[name] === true ? Promise.resolve() : Promise.reject(answers[name] || refusal)),
    giveUpIfSilent: () => undefined,
  });
  return { network: { authorities: { members } }, panel: { members, size: 5, threshold: 3 }, clientOf } as unknown as PanelClient;
}

test.each<[string, Record<string, boolean>, object]>([
  ['three answer', { a: true, b: false, c: true, d: false, e: true }, { isMajority: true, silent: ['b', 'd'] }],
  ['two answer', { a: true, b: true, c: false, d: false, e: false }, { isMajority: false, silent: ['c', 'd', 'e'] }],
  ['the network file lists only two', { a: true, b: true }, { isMajority: false, silent: [] }],
])('counts five judges, of which %s', async (_, answers, expected) => {
  expect(await checkJudges(authorities(answers), '0x01')).toMatchObject(expected);
});

test("without a majority, names the judges and passes on a judge's reason and remedy", async () => {
  const judges = authorities({ a: true, b: true, c: false, d: false, e: false });
  await expect(requireJudges(judges, '0x01', say`Nothing was paid.`)).rejects.toMatchObject({
    code: 'SERVICE_UNREACHABLE',
    text: { what: expect.stringContaining(`c, d, e. ${text.what}`), consequence: 'Nothing was paid.', remedy: text.remedy },
  });
});

test('stops a plain purchase if too many judges have another protocol number, also if another failure comes first', async () => {
  const judges = authorities({ a: false, b: true, c: outdated, d: outdated, e: outdated });
  await expect(requireJudges(judges, '0x01', say`Nothing was paid.`)).rejects.toMatchObject({
    code: 'SERVICE_OUTDATED',
    text: { ...text, consequence: 'Nothing was paid.' },
  });
});

test.each([
  { a: false, b: false, c: false, d: false, e: false },
  { a: true, b: true, c: false, d: outdated, e: outdated },
])('stops a purchase unless a majority answers (%#)', async (answers) => {
  await expect(requireJudges(authorities(answers), '0x01', say`Nothing was paid.`)).rejects.toMatchObject({
    code: 'SERVICE_UNREACHABLE',
  });
});
