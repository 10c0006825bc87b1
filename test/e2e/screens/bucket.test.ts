/** Checks the form for a fleet's bucket. data/main-process.steps.ts gives its credentials in the real app. */
import { test } from 'vitest';
import { show } from '../kit/recorded.ts';

test("a bucket's fields pass axe, and nothing overflows", async () => {
  const screen = await show('/fleets/new', { as: 'buyer' });
  await screen.select('Destination', 'S3 bucket');
  await screen.type({ Address: 's3://plant/presses', Endpoint: 'https://s3.example.org', 'Access key ID': 'carl' });
  await screen.window.getByText('Use the keys of an AWS profile').click();
  await screen.check('bucket-fields');
});
