/** Tests lists that are longer than one page. */
import { expect, test } from 'vitest';
import { matches, pageOf } from '../../../core/platform/operations/page.ts';
import { show } from '../kit/recorded.ts';
import { ids, recorded } from '../kit/recording.ts';

const idOf = (number: number) => `0x${String(number).padStart(64, '0')}`;

test('a buyer turns the pages with the keyboard, and the search covers all pages', async () => {
  const request = recorded('buyer', 'requirement.get', { requestId: ids.openRequest });
  const all = Array.from({ length: 51 }, (_, index) => ({
    ...request,
    requestId: idOf(index),
    words: request.words && { ...request.words, title: `Tank ${index + 1}` },
  }));
  const screen = await show('/', {
    as: 'buyer',
    responses: {
      'requirement.mine': (asked) => {
        const found = all.filter(({ words }) => matches(asked.search, words?.title));
        return { ...pageOf(found, asked), all: all.length, open: all.length };
      },
    },
  });
  const search = screen.window.getByRole('searchbox', { name: 'Search your requests' });
  await screen.sees('41 more of your requests are waiting.');
  await screen.goTo('/requirements');
  await screen.sees('1 to 50 of 51');
  await screen.check('paging-requests');
  await screen.button('Next page').focus();
  await screen.window.keyboard.press('Enter');
  await screen.sees('51 to 51 of 51');
  await search.fill('tank 50');
  await screen.sees('Tank 50');
  await search.fill('');
  await screen.press('Last page');
  await screen.sees('51 to 51 of 51');
  all.pop();
  await screen.respond({});
  await screen.sees(/^Tank 1$/);
  expect(await screen.button('Next page').count()).toBe(0);
});

test("an owner's chosen dataset stays chosen on the other pages of the matches", async () => {
  const requestId = ids.openRequest;
  const datasetId = ids.dataset;
  const [match] = recorded('owner', 'requirement.matches', { requestId, datasetId }).items;
  if (match === undefined) throw new Error('The recorded dataset must match the open request.');
  // The dataset that the test chooses is the recorded one, so its details have responses.
  const all = Array.from({ length: 21 }, (_, index) => ({
    ...match,
    datasetId: index === 1 ? datasetId : idOf(index),
    datasetName: `Hour ${index + 10}`,
    verdict: index === 1 ? match.verdict : ('unknown-tests' as const),
  }));
  const screen = await show(`/open-requirements/${requestId}`, {
    responses: {
      'requirement.matches': (asked) =>
        pageOf(
          all.filter((each) => asked.datasetId === undefined || each.datasetId === asked.datasetId),
          asked,
        ),
    },
  });
  const { window } = screen;
  await window.getByRole('button', { name: /^Show all/ }).click();
  await window.getByText('Hour 11', { exact: true }).click();
  await screen.press('Next page');
  await screen.sees('Hour 30');
  expect(await window.getByRole('radio', { name: /Hour 11/ }).isChecked()).toBe(true);
  await screen.check('paging-matches');
});
