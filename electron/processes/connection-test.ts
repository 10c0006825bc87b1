/**
 * A short-lived process that tests whether this computer can reach the hosts in a network file.
 * It uses the same web proxy and certificates as a profile's process would, but gets no secret.
 */
import { z } from 'zod';
import { testAsMember } from '../../core/platform/network-file/connection-test.ts';
import { readNetworkFile } from '../../core/platform/rules/network/network-file.ts';
import { runService } from './service-process.ts';

runService(async () => ({
  handlers: { test: (networkFile: unknown) => testAsMember(readNetworkFile(z.string().parse(networkFile)).network) },
  stop: async () => undefined,
}));
