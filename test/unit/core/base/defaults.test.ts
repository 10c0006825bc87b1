/** The manual must state the defaults that the code has. */
import { expect, test } from 'vitest';
import { feedSuggestions, requestDefaults, sourceDefaults } from '../../../../core/base/defaults.ts';
import { feedSettingTable } from '../../../../core/base/feed-settings.ts';
import { readProjectFile } from '../../../tidy/project.ts';

test.each([
  ['feeds', `deletes each period after ${feedSettingTable.keepDays.default} days`],
  ['feeds', `The app suggests ${feedSuggestions.periodSeconds / 60} minutes`],
  ['machines', `without an age limit, and deletes the oldest beyond ${sourceDefaults.keepBytes / 1e9} GB`],
  ['buy', `${requestDefaults.days} days by default, and the form suggests ${requestDefaults.exclusiveDays} days`],
])('the page %s says: %s', (page, words) => {
  expect(readProjectFile(`docs/manual/${page}.md`)).toContain(words);
});
