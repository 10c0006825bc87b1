/** Tests how a window learns the progress of the check of the proving keys. */
import { expect, test } from 'vitest';
import { say } from '../../../../../core/base/sentence.ts';
import type { MemberContext } from '../../../../../core/platform/member/work/member-context.ts';
import type { CeremonyWatch } from '../../../../../core/platform/rules/network/ceremony.ts';
import { networkHandlers } from '../../../../../core/program/handlers/network.ts';

test('reports the progress while the check runs, and none after it has failed', async () => {
  const detail = say`Checking phase 1`;
  const check = Promise.withResolvers<never>();
  const checkKeys = ({ onProgress }: CeremonyWatch) => {
    onProgress?.(detail, 0.4);
    return check.promise;
  };
  const handlers = networkHandlers({ openHome: { checkKeys, network: { markets: [] } } } as unknown as MemberContext);
  const context = { signal: new AbortController().signal, onProgress: () => undefined };
  const checking = handlers['network.checkKeys']({}, context);
  expect(await handlers['network.keysProgress']({}, context)).toEqual({ step: 'ceremony', fraction: 0.4, detail });
  check.reject(new Error('refused'));
  await expect(checking).rejects.toThrow('refused');
  expect(await handlers['network.keysProgress']({}, context)).toBeNull();
});
