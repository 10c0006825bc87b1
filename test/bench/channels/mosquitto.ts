/** Measures the traffic of a customer that publishes the same readings to Mosquitto, as JSON with TLS and QoS 1. */
import { readFileSync } from 'node:fs';
import { connectAsync } from 'mqtt';
import { writeCertificate } from '../../kit/services/certificate.ts';
import { startMosquitto } from '../../kit/sources/mosquitto.ts';
import { hourFrom } from './readings.ts';
import { meterPort } from './sites.ts';

/** Returns the bytes of one machine's hour on an open connection: with a message for each row, and as a single message. */
export async function mosquittoBytes(folder: string): Promise<{ byRow: number; byHour: number }> {
  const { certificate, privateKey } = writeCertificate(folder);
  const broker = await startMosquitto(['allow_anonymous true', `certfile ${certificate}`, `keyfile ${privateKey}`]);
  try {
    const countBytes = meterPort(broker.port);
    const client = await connectAsync(`mqtts://127.0.0.1:${broker.port}`, { ca: readFileSync(certificate), reconnectPeriod: 0 });
    const publish = async (messages: readonly unknown[]) => {
      const before = countBytes();
      for (const message of messages) await client.publishAsync('presses/acme/m0', JSON.stringify(message), { qos: 1 });
      return countBytes() - before;
    };
    const rows = hourFrom(Date.now());
    const bytes = { byRow: await publish(rows), byHour: await publish([rows]) };
    await client.endAsync();
    return bytes;
  } finally {
    await broker.close();
  }
}
