/** Tests the order in which calls get a resource. Ordinary calls can share it while it is open. For exclusive work, it must be closed. */
import { expect, test } from 'vitest';
import { SharedResource } from '../../../../core/base/shared-resource.ts';

test('exclusive work waits for a slow call, other calls run in the meantime, and a later call reopens the resource', async () => {
  const events: string[] = [];
  const note = (event: string) => async () => void events.push(event);
  const shared = new SharedResource(() => note('open')().then(() => ({ close: note('close') })));
  const long = Promise.withResolvers<void>();
  const using = shared.use(() => long.promise);
  const exclusive = shared.whileClosed(note('exclusive'));
  await shared.use(note('short'));
  expect(events).toEqual(['open', 'short']);
  long.resolve();
  await Promise.all([using, exclusive]);
  await shared.use(note('later'));
  expect(events).toEqual(['open', 'short', 'close', 'exclusive', 'open', 'later']);
});

test('tries to open the resource again on the next call if opening has failed', async () => {
  let attempts = 0;
  const shared = new SharedResource(async () => {
    if (++attempts === 1) throw new Error('in use');
    return { close: async () => undefined };
  });
  await expect(shared.use(async () => 'first')).rejects.toThrow('in use');
  expect(await shared.use(async () => 'second')).toBe('second');
});
