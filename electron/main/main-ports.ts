/** What most parts of the main process need. app.ts creates these once. */
import type { UserFolders } from './folders.ts';
import type { Installation } from './installation/installation.ts';
import type { Services } from './services/supervisor.ts';

export interface MainPorts {
  readonly services: Services;
  readonly installation: Installation;
  readonly appFolders: UserFolders;
  log(line: string): void;
}
