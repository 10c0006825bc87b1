/** Tests which finished steps a member's outbox must keep. */
import { expect, test } from 'vitest';
import { z } from 'zod';
import type { Hex } from '../../../../../../core/base/bytes.ts';
import { awaitedSteps } from '../../../../../../core/platform/member/home/awaited-steps.ts';
import { datasetDocument } from '../../../../../../core/trade/rules/datasets/dataset-record.ts';
import { requestDocument } from '../../../../../../core/trade/rules/request-workflow.ts';
import { MemoryDocuments } from '../../../../../kit/services/services-scene.ts';

const id: Hex = `0x${'ab'.repeat(32)}`;

test.each([
  ['publish', 'proved', 'published', requestDocument(id)],
  ['record', 'uploaded', 'recorded', datasetDocument(id)],
])('the step %s is awaited while its record is %s, but not once it is %s', async (step, before, after, document) => {
  const documents = new MemoryDocuments();
  const isAwaited = () => awaitedSteps(documents)(`${step}-${id.slice(2)}`);
  expect(await isAwaited()).toBe(false);
  await documents.save({ ...document, schema: z.unknown() }, { state: before });
  expect(await isAwaited()).toBe(true);
  await documents.save({ ...document, schema: z.unknown() }, { state: after });
  expect(await isAwaited()).toBe(false);
});
