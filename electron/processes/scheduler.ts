/**
 * Makes the scheduled backups of one network, also while the app is locked.
 * The process keeps the keys of that network's homes. It erases the sealing key, but the operator's home key opens a spare copy of it.
 */
import { z } from 'zod';
import type { ServiceLog } from '../../core/adapters/http/server/http-service.ts';
import { path } from '../../core/operations/shapes.ts';
import { openForBackup } from '../../core/services/backup/backup.ts';
import { scheduleBackups } from '../../core/services/backup/scheduled-backups.ts';
import { ServiceScheduler } from '../../core/services/scheduler/service-scheduler.ts';
import { runService } from './service-process.ts';

const configSchema = z.strictObject({ home: path, key: z.instanceof(Uint8Array) });

runService(async (config, { main, log }) => {
  const { home, key } = configSchema.parse(config);
  const opened = await openForBackup(home, { key }, (folder) => main.call<boolean>('copyLedger', { folder })).finally(() => key.fill(0));
  const logEvent: ServiceLog = ({ event, data }) => {
    log(`${event} ${JSON.stringify(data)}`);
    if (event === 'backup-saved') main.notify(event, data);
    main.notify('data.changed', { topics: ['operator'] });
  };
  const scheduler = new ServiceScheduler(logEvent).start();
  // In the app, a network gains homes only while it starts, and this process starts after that.
  scheduleBackups(scheduler, { home, open: async () => opened, log: logEvent });
  return { handlers: {}, stop: () => scheduler.close() };
});
