/**
 * Tests the rules for a release. A release needs the official build of the Electron version in package.json. That version must still get
 * security fixes.
 */
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { projectRoot, readProjectFile } from '../../tidy/project.ts';

interface ReleaseRuntime {
  readonly electronLine: { readonly major: number; readonly since: string };
  whyNoRelease(found: { named: string; installed: string; today: string }): string | undefined;
}

const { electronLine, whyNoRelease } = (await import(
  pathToFileURL(path.join(projectRoot, 'scripts/package/release-runtime.mjs')).href
)) as ReleaseRuntime;
const { devDependencies } = JSON.parse(readProjectFile('package.json')) as { devDependencies: { electron: string } };
const named = devDependencies.electron;
const dayAfter = (days: number) => new Date(Date.parse(electronLine.since) + days * 86_400_000).toISOString().slice(0, 10);

test('knows the release date of the Electron version in package.json', () => {
  expect(Number.parseInt(named, 10)).toBe(electronLine.major);
});

test('allows a release of the app for 24 weeks after the major version of Electron was published', () => {
  expect(whyNoRelease({ named, installed: named, today: electronLine.since })).toBeUndefined();
  expect(whyNoRelease({ named, installed: named, today: dayAfter(24 * 7 - 1) })).toBeUndefined();
  expect(whyNoRelease({ named, installed: named, today: dayAfter(24 * 7) })).toContain('may be out of support');
});

test('refuses a major version without a known release date', () => {
  const next = `${electronLine.major + 1}.0.0`;
  expect(whyNoRelease({ named: next, installed: next, today: electronLine.since })).toContain(`how long Electron ${next} is supported`);
});

test('refuses the unofficial Electron copy that is pinned for development', () => {
  expect(whyNoRelease({ named, installed: '42.0.0', today: electronLine.since })).toContain('installed copy of 42.0.0');
});
