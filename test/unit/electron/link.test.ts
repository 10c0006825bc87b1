/** Tests calls over a message port. Every error must reach the caller. */
import { EventEmitter } from 'node:events';
import { expect, test } from 'vitest';
import { AppError } from '../../../core/base/app-error.ts';
import { Link, type Port } from '../../../core/platform/hosting/link.ts';
import { sentenceLengthMax } from '../../../core/platform/operations/shapes.ts';

/** Creates a message channel and returns its two ports. */
function channel(): readonly [Port, Port] {
  const ends = [new EventEmitter(), new EventEmitter()] as const;
  const port = (own: EventEmitter, other: EventEmitter): Port => ({
    postMessage: (message) => {
      const copy = structuredClone(message);
      queueMicrotask(() => other.emit('message', copy));
    },
    on: (event, listener) => own.on(event, listener),
  });
  return [port(ends[0], ends[1]), port(ends[1], ends[0])];
}

test('an error with a very long text arrives truncated', async () => {
  const [one, other] = channel();
  const long = 'a'.repeat(1_000_000);
  new Link(other, {
    ask: () => {
      throw new AppError('CHAIN_TRANSACTION_REJECTED', { what: long, consequence: long, remedy: long });
    },
  });
  const error = await new Link(one).call('ask', {}).catch((failure: unknown) => failure);
  expect(error).toMatchObject({ code: 'CHAIN_TRANSACTION_REJECTED', text: { what: 'a'.repeat(sentenceLengthMax) } });
});

test('a result that the port cannot encode fails its call, and is logged', async () => {
  const [one, other] = channel();
  const faults: string[] = [];
  new Link(other, { ask: () => Symbol() }, (fault) => faults.push(fault));
  await expect(new Link(one).call('ask', {})).rejects.toMatchObject({ code: 'PROGRAM_FAULT' });
  expect(faults).toEqual([expect.stringContaining('DataCloneError')]);
});
