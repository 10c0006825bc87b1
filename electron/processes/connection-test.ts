/** A short-lived process that tests the connection to a network. It has a vault's web proxy and certificates, and gets no secret. */
import { z } from 'zod';
import { testConnection } from '../../core/services/network/connection-test.ts';
import { readNetworkFile } from '../../core/sharing/network-file.ts';
import { runService } from './service-process.ts';

runService(async () => ({
  handlers: { test: (networkFile: unknown) => testConnection(readNetworkFile(z.string().parse(networkFile)).network) },
  stop: async () => undefined,
}));
