/** Checks the responses against which the screens are tested. If a call no longer fits, patch its line or run `npm run record`. */
import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { errorView } from '../../core/platform/operations/shapes.ts';
import { contract } from '../../electron/ipc-contract.ts';
import { type RecordedCall, recordings } from '../e2e/kit/recording.ts';

function problemsOf({ channel, request, response, error }: RecordedCall): string[] {
  if (!Object.hasOwn(contract, channel)) return [`${channel} is no channel`];
  const schemas = contract[channel];
  const outcome = error === undefined ? schemas.response.safeParse(response) : errorView.safeParse(error);
  // The recording leaves out some fields of a request, so only unknown and invalid fields count.
  const requestIssues = schemas.request
    .safeParse(request)
    .error?.issues.filter(({ path }) => path.length === 0 || String(path[0]) in request);
  const issues = [...(requestIssues ?? []), ...(outcome.error?.issues ?? [])];
  return issues.slice(0, 3).map(({ path, message }) => `${channel}: ${z.core.toDotPath(path)}: ${message}`);
}

describe.each(Object.entries(recordings))('the recording of the %s', (_, calls) => {
  test('fits the schemas', () => {
    expect(calls.length).toBeGreaterThan(0);
    expect([...new Set(calls.flatMap(problemsOf))]).toEqual([]);
  });

  test('has no path of the computer that made it', () => {
    expect(JSON.stringify(calls).match(/\/(?:tmp|var|root|Users|home(?!\/ada\b))\/[^"]*|\b[A-Z]:\\\\[^"]*/g)).toBeNull();
  });
});
