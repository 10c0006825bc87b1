/**
 * Tests who judges a sale, and from when. Tests how the authorities' separate decisions on a membership application combine into one
 * result. Also tests which error the caller gets if no majority of the authorities gives a usable answer.
 */
import { expect, test } from 'vitest';
import { AppError } from '../../../../../../core/base/app-error.ts';
import type { ErrorCode } from '../../../../../../core/base/error-codes/index.ts';
import { jointStatus } from '../../../../../../core/platform/rules/authorities/joint-status.ts';
import { complaintDeadline, judgesOf, soleJudgeOf } from '../../../../../../core/platform/rules/authorities/judges.ts';
import { noMajority, panelOf } from '../../../../../../core/platform/rules/authorities/panel.ts';
import type { TradeOffer } from '../../../../../../core/platform/rules/market/market.ts';
import type { ApplicationState } from '../../../../../../core/platform/rules/messages/pkg-messages.ts';
import type { Network } from '../../../../../../core/platform/rules/network/network-file.ts';
import { paperNetwork, repeated } from '../../../../../kit/networks/network-file.ts';

const HOUR = 3600n;
const pkg = paperNetwork.pkg.enrolmentAddress;
const accounts = [pkg, ...['0a', '0b', '0c', '0d'].map((byte) => repeated(byte, 20))];
/** The offer was sold at time 0. */
const offer = { offerId: 7n, market: repeated('44', 20), state: 'sold', dueAt: 168n * HOUR } as TradeOffer;
const unsplit = { ...paperNetwork, markets: [{ address: offer.market }] } as unknown as Network;
const network = {
  ...unsplit,
  authorities: { members: accounts.map((account, position) => ({ account, name: 'ABCDE'[position] })) },
} as Network;

test('a buyer has three days to complain, with one judge and with five', () => {
  expect(complaintDeadline(offer)).toBe(72n * HOUR);
  expect(judgesOf(network)).toEqual({ names: [...'ABCDE'], needed: 3, days: 3 });
  expect(judgesOf(unsplit)).toMatchObject({ needed: 1, days: 3 });
});

test('after a split, the original PKG remains the only judge of the markets that existed before the split', () => {
  const split = { ...network, earlier: { enrolmentAddress: pkg, markets: 1 } } as Network;
  expect([soleJudgeOf(split, offer.market), soleJudgeOf(split, repeated('45', 20))]).toEqual([pkg, null]);
});

test.each<[ApplicationState[], ApplicationState]>([
  [['refused', 'approved', 'approved'], 'approved'],
  [['approved', 'refused', 'pending'], 'pending'],
  [['revoked', 'approved'], 'pending'],
  [['approved', 'refused', 'refused'], 'refused'],
  [['revoked', 'revoked'], 'revoked'],
])('if the three authorities have decided %j, the application is %s', (states, joint) => {
  const statuses = states.map((state) => ({ version: 1, applicationId: '0x01', state, roles: 1, reason: '' }) as const);
  expect(jointStatus({ size: 3, threshold: 2 }, statuses).state).toBe(joint);
});

test.each([
  [['LIE', 'LIE', 'SERVICE_BUSY', 'SERVICE_BUSY', 'SERVICE_BUSY'], 'SERVICE_UNREACHABLE'],
  [['LIE', 'LIE', 'PKG_NOT_APPROVED', 'PKG_NOT_APPROVED', 'PKG_NOT_APPROVED'], 'PKG_NOT_APPROVED'],
  [['LIE', 'LIE', 'AUTHORITIES_WAITING', 'AUTHORITIES_WAITING', 'AUTHORITIES_WAITING'], 'AUTHORITIES_WAITING'],
])('a minority of the authorities cannot choose the error: the answers %j give %s', (codes, code) => {
  const panel = panelOf(network, null);
  const text = { what: '', consequence: '', remedy: '' };
  const failures = new Map(panel.members.map((member, position) => [member, new AppError(codes[position] as ErrorCode, text)]));
  expect(noMajority(panel, { values: new Map(), failures }).code).toBe(code);
});
