import { expect, test } from 'vitest';
import { templateOptions } from '../../../../core/demo/fleet.ts';
import { readProjectFile } from '../../../tidy/project.ts';

test("the demo uses the manual's template", () => {
  expect(readProjectFile('docs/manual/fleets.md')).toContain(templateOptions);
});
