/**
 * Does a step that the released program has no command for, with that program's own code.
 * Usage: released-step.ts CHECKOUT HOME PASSPHRASE record DATASET, or ... ask, which prints the id of a request without proofs of readings
 */
const [checkout, home, passphrase, step, datasetId] = process.argv.slice(2);
const service = (name: string) => import(`${checkout}/core/services/${name}.ts`);

const member = await (await service('participant-home')).openParticipant({ home, lock: { passphrase } });
try {
  if (step === 'record') await (await service('selling')).advanceTable(member, datasetId);
  else {
    const { askFor, publishRequest } = await service('buying');
    const slots = [{ asks: 'sensor 1', kind: 'number', unit: 'bar', claims: [{ fact: 'greatest', atMost: '1000' }] }];
    const terms = {
      price: String(10n ** 18n),
      deadline: Math.floor(Date.now() / 1000) + 86_400 * 7,
      exclusiveUntil: 0,
      everyReading: false,
    };
    const { requestId } = await askFor(member, { version: 2, slots, keywords: [] }, terms, 0);
    await publishRequest(member, requestId);
    process.stdout.write(requestId);
  }
} finally {
  await member.close();
}

export {};
