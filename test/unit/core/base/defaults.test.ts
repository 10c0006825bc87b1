/** The manual must state the defaults that the code has. */
import { expect, test } from 'vitest';
import { feedDefaults, feedSuggestions, requestDefaults, sourceDefaults } from '../../../../core/base/defaults.ts';
import { readProjectFile } from '../../../tidy/project.ts';

test.each([
  ['feeds', `${feedDefaults.keepDays} | ${feedDefaults.keepDays} (`],
  ['feeds', `| ${feedSuggestions.periodSeconds / 60} minutes |`],
  ['feeds', `for ${sourceDefaults.keepDays} days, and at most ${sourceDefaults.keepBytes / 1e9} GB`],
  ['buy', `${requestDefaults.days} days by default, and the form suggests ${requestDefaults.exclusiveDays} days`],
])('the page %s says: %s', (page, words) => {
  expect(readProjectFile(`docs/manual/${page}.md`)).toContain(words);
});
