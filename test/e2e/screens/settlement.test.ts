/** Tests the screens that show coins as real money: the operator's settlement, and a member's own statement. */
import { expect, test } from 'vitest';
import { type Responses, show } from '../kit/recorded.ts';
import { ids, nowMs, recorded } from '../kit/recording.ts';

const networkId = ids.network;
const rates = { currency: 'EUR', digits: 2, history: [{ from: '2020-01-01', value: '2.5' }] };
const money = { bought: '13.00', sold: '0.00', deposits: '0.00', owed: '-13.00' };

/** Returns the recorded month in euros, with only the buyer's line. */
function inEuros(isSettled: boolean) {
  return recorded('owner', 'ownNetwork.settlement', { networkId }).map((month) => ({
    ...month,
    currency: 'EUR',
    lines: month.lines
      .filter(({ name }) => name === 'Carl')
      .map((line) =>
        isSettled
          ? { ...line, isSettled, markedAtMs: nowMs, paid: line.owed, open: '0', money: { ...money, paid: money.owed, open: '0.00' } }
          : { ...line, money: { ...money, paid: '0.00', open: money.owed } },
      ),
  }));
}
const owing: Responses = { 'ownNetwork.rates': rates, 'ownNetwork.settlement': inEuros(false) };

test('the operator sets a rate', async () => {
  const screen = await show('/settlement', { responses: { 'ownNetwork.changeRate': { isNew: true } } });
  await screen.press('Set rate…');
  await screen.type({ 'One coin is worth': '2.50', 'First day': '2020-01-01' });
  await screen.press('Set rate');
  await screen.window.getByRole('dialog').waitFor({ state: 'detached' });
  expect(screen.calls('ownNetwork.changeRate')).toEqual([
    { networkId, change: { from: '2020-01-01', to: { value: '2.5', currency: 'EUR' } } },
  ]);
  await screen.respond(owing);
  await screen.row(/Owes €13.00/).waitFor();
  await screen.check('settlement-money');
  await screen.press('1 coin = €2.50');
  await screen.check('settlement-rates');
});

test('the operator writes a letterhead, marks a debt as paid, and undoes that', async () => {
  const screen = await show('/settlement', { responses: { ...owing, 'ownNetwork.setLetterhead': {}, 'ownNetwork.markPaid': {} } });
  const { applicationId = '', owed } = inEuros(false)[0]?.lines[0] ?? {};
  await screen.choose(/Owes €/);
  await screen.press('Letterhead…');
  await screen.type({
    Issuer: 'Alder Ltd\n1 Mill Road',
    Recipient: 'Carl <b>GmbH</b>\nKöln',
    'Tax and payment': 'Payable within 30 days.',
  });
  await screen.check('settlement-letterhead');
  await screen.press('Save');
  await screen.window.getByRole('dialog').waitFor({ state: 'detached' });
  expect(screen.calls('ownNetwork.setLetterhead')).toEqual([
    {
      networkId,
      issuer: 'Alder Ltd\n1 Mill Road',
      closing: 'Payable within 30 days.',
      recipients: { [applicationId]: 'Carl <b>GmbH</b>\nKöln' },
    },
  ]);
  await screen.press('Mark as paid…');
  await screen.check('settlement-mark');
  await screen.agree('Mark as paid');
  await screen.respond({ 'ownNetwork.settlement': inEuros(true) });
  await screen.row(/Paid €13.00/).waitFor();
  await screen.check('settlement-paid');
  await screen.press('Undo “paid”');
  await expect
    .poll(() => screen.calls('ownNetwork.markPaid'))
    .toMatchObject([
      { applicationId, outside: { paid: owed, money: { amount: '-13.00', currency: 'EUR' } } },
      { applicationId, outside: null },
    ]);
});

test('a member sees its debt in euros on Home and in its statement, and saves the statement', async () => {
  const months = recorded('buyer', 'statement.list', {}).map((month) => ({ ...month, currency: 'EUR', money }));
  const screen = await show('/', {
    as: 'buyer',
    responses: {
      'statement.rates': rates,
      'statement.list': months,
      'statement.worth': { money: '13.00' },
      'file.saveStatement': { path: '/home/ada/statement.pdf' },
    },
  });
  const { window } = screen;
  await window.getByRole('link', { name: /^To be billed this month €13.00/ }).waitFor();
  await window.getByRole('link', { name: /^Spent this month .* coins €13.00/ }).waitFor();
  await screen.check('home-money');
  await screen.goTo('/activity');
  await screen.press('Monthly statement…');
  await window.getByRole('dialog').getByText('−€13.00').waitFor();
  await screen.check('own-statement');
  await screen.pick('Save statement', 'PDF');
  await screen.sees('/home/ada/statement.pdf');
  expect(screen.calls('file.saveStatement')).toMatchObject([{ format: 'pdf' }]);
});
