/**
 * An archived network has fixed ports. Without network namespaces, the archived app of a window test would trade on another test's copy.
 * The lock is a port too, so it works across users, and tests in separate namespaces do not wait.
 */
import { once } from 'node:events';
import { createServer } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';

const lockPorts = {
  'homes-6e627a0.tar.zst': 19_990,
  'homes-ffa6960.tar.zst': 19_991,
  'homes-c9ea441.tar.zst': 19_992,
  'homes-61c4464.tar.zst': 19_993,
  'homes-91ee2ac.tar.zst': 19_994,
  // This network has the ports of the two companies in the archive above.
  'homes-502106e.tar.zst': 19_994,
  'homes-f609027.tar.zst': 19_996,
  'homes-b475e34.tar.zst': 19_997,
  'homes-fa00929.tar.zst': 19_998,
};
export type HomesArchive = keyof typeof lockPorts;

/** Waits until no other test uses the archive's ports. Returns a function that releases the lock. */
export async function lockPortsOf(archive: HomesArchive): Promise<() => void> {
  for (;;) {
    const server = createServer().unref();
    try {
      await once(server.listen(lockPorts[archive], '127.0.0.1'), 'listening');
      return () => void server.close();
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw error;
      await delay(500);
    }
  }
}
