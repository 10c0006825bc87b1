import { expect, test } from 'vitest';
import { templateOptions } from '../../../../core/demo/fleet.ts';
import { sectionText } from '../../../kit/commands/manual-commands.ts';

test("the demo uses the manual's template", () => {
  expect(sectionText('docs/manual/fleets.md', 'Invite customers from a server')).toContain(templateOptions);
});
