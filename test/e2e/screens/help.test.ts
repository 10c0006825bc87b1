/** Reads the manual in the app: before any set-up, from the search, and from an error. app/shell.steps.ts opens it from the real menu. */
import { expect, test } from 'vitest';
import { failure, type Responses, type Screen, show } from '../kit/recorded.ts';
import { ids, recorded } from '../kit/recording.ts';

const none = { items: [], total: 0 };
/** The search finds none of the member's own things. */
const nothingFound: Responses = {
  'dataset.list': none,
  'requirement.open': { ...none, open: 0 },
  'received.list': none,
  'person.list': none,
  'requirement.mine': { ...recorded('buyer', 'requirement.mine', {}), ...none },
};

const article = ({ window }: Screen) => window.getByRole('dialog').getByRole('article');

/** Waits until the help has moved to a heading. */
function at(screen: Screen, name: string): Promise<void> {
  return article(screen).getByRole('heading', { name, exact: true }).and(screen.window.locator(':focus')).waitFor();
}

async function leave({ window }: Screen): Promise<void> {
  await window.keyboard.press('Escape');
  await window.getByRole('dialog').waitFor({ state: 'detached' });
}

test('the manual opens on the first screen, with its pictures and links', async () => {
  const screen = await show('/', { app: { lock: 'first-start', profiles: [], networks: [], activeProfile: null } });
  const page = article(screen);
  await screen.emit('app.help', { page: 'docs/manual/sell.md' });
  await at(screen, 'Sell data');
  // `decode` rejects if the picture does not load.
  await page.getByRole('img').evaluate((image: HTMLImageElement) => image.decode());
  await screen.check('help');
  await page.getByRole('link', { name: 'Import', exact: true }).click();
  await at(screen, 'Import data');
  await page.getByRole('link', { name: 'terms of use' }).first().click();
  await at(screen, 'Terms of use and the catalogue');
  await screen.press('Back');
  await at(screen, 'Import data');
  await screen.window.getByRole('navigation').getByRole('link', { name: 'The command line' }).click();
  await page.getByRole('link', { name: 'Options' }).click();
  await at(screen, 'dataset import');
  expect(await page.innerText()).toContain('vouchsafe dataset import <files...> --home <folder>');
});

test('the page on upgrades leads to the changelog, whose links lead back into the manual', async () => {
  const screen = await show('/');
  await screen.emit('app.help', { page: 'docs/operate/upgrade.md' });
  await article(screen).getByRole('link', { name: 'the changelog' }).click();
  await at(screen, 'Changelog');
  await article(screen).getByRole('link', { name: 'Upgrade from 0.6.0' }).click();
  await at(screen, 'Upgrade from 0.6.0');
  await article(screen).getByRole('link', { name: 'a listing', exact: true }).click();
  await at(screen, 'Promise healthy sensors');
});

test('the help shows the chart on the page about the paper', async () => {
  const screen = await show('/');
  await screen.emit('app.help', { page: 'docs/paper.md' });
  const chart = article(screen).getByRole('img', { name: /^Bars of the time until a block is final/ });
  await chart.evaluate((image: HTMLImageElement) => image.decode());
});

test.each([
  ['en', { forgotten: ['A forgotten passphrase', 'A forgotten passphrase'], wpad: ['Web proxies', 'Web proxies'] }],
  ['de', { 'Passwort vergessen': ['A forgotten passphrase', 'A forgotten passphrase'], glossar: ['Glossar', 'Glossary'] }],
] as const)('Ctrl+K finds a section by its title, by its text, and by the title of its page: %s', async (language, searches) => {
  const screen = await show('/shares', { language, responses: nothingFound });
  const { window } = screen;
  for (const [words, [entry, heading]] of Object.entries(searches)) {
    await window.keyboard.press('ControlOrMeta+k');
    await window.getByRole('dialog').getByRole('searchbox').pressSequentially(words);
    await window
      .getByRole('menuitem', { name: new RegExp(`^${entry}`) })
      .first()
      .waitFor();
    await window.keyboard.press('Enter');
    await at(screen, heading);
    await leave(screen);
  }
});

test('the help opens at the page for the current screen, and has its own search', async () => {
  const screen = await show('/');
  const { window } = screen;
  await screen.press('Help');
  await at(screen, 'Start');
  await leave(screen);
  await screen.goTo('/earnings');
  await screen.press('Help');
  await at(screen, 'Balance and earnings');
  await leave(screen);
  await screen.goTo('/shares');
  await screen.emit('app.help', {});
  await at(screen, 'Share with a partner');
  const field = window.getByRole('searchbox', { name: 'Search the help' });
  await field.fill('zzz');
  await screen.sees('The help has nothing about this.');
  await field.fill('Speicherknoten');
  await screen.check('help-search');
  await window.getByRole('region', { name: 'Search results' }).getByRole('link', { name: 'Storage nodes', exact: true }).first().click();
  await at(screen, 'Storage nodes');
});

test('an error links to its entry in the reference', async () => {
  const screen = await show(`/datasets/${ids.dataset}`, { responses: { 'dataset.get': failure('DATASET_UNKNOWN') } });
  await screen.press('Explain this error');
  await at(screen, 'DATASET_UNKNOWN');
});

test('Ctrl+K opens the dialog of an action, for each role', async () => {
  const screen = await show('/shares', { responses: nothingFound });
  const { window } = screen;
  const run = async (name: string) => {
    await window.keyboard.press('ControlOrMeta+k');
    await window.getByRole('dialog').getByRole('searchbox').fill(name);
    await window.getByRole('menuitem', { name, exact: true }).first().click();
  };
  const opensDialog = async (name: string) => {
    await run(name);
    await window.getByRole('dialog', { name }).waitFor();
    await leave(screen);
  };
  await opensDialog('Add a source');
  // The second time, the dialog's screen is already open.
  await opensDialog('Add a source');
  await screen.become('Carl');
  await run('New fleet');
  await window.getByRole('heading', { name: 'New fleet' }).waitFor();
  await run('Switch to the operator');
  await screen.profile('Operator').waitFor();
  await opensDialog('Invite a member');
});
