/** A child process that keeps saving a counter and prints it after each save. Its argument is the home folder. */
import { HomeStore } from '../../../../../core/adapters/home/home-store.ts';

const store = await HomeStore.open(process.argv[2] ?? '', { passphrase: 'a test passphrase' });
for (let count = 1; ; count++) {
  await store.write('counter', { count, padding: 'x'.repeat(10_000) });
  process.stdout.write(`${count}\n`);
}
