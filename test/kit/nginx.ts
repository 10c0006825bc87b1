/** Runs nginx as a reverse proxy for a node, with the settings that operators are told to use. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { vi } from 'vitest';
import { probeCertificate } from '../../core/adapters/http/certificates/certificate-probe.ts';
import { certificate, writeCertificate } from './certificate.ts';

/** Serves `https://localhost:port` with the tests' certificate. */
export async function startNginx(folder: string, port: number, nodePort: number): Promise<{ stop(): Promise<void> }> {
  mkdirSync(folder);
  const files = writeCertificate(folder);
  const temporaryPaths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${name};`);
  const settings = `
    daemon off;
    master_process off;
    pid nginx.pid;
    error_log stderr crit;
    events {}
    http {
      access_log off;
      ${temporaryPaths.join('\n')}
      server {
        listen 127.0.0.1:${port} ssl;
        ssl_certificate ${files.certificate};
        ssl_certificate_key ${files.privateKey};
        client_max_body_size 16m;
        location / {
          proxy_pass http://127.0.0.1:${nodePort};
          proxy_set_header Host $http_host;
          proxy_set_header X-Forwarded-For $remote_addr;
          proxy_set_header Connection "";
          proxy_http_version 1.1;
        }
      }
    }`;
  writeFileSync(join(folder, 'nginx.conf'), settings);
  const nginx = spawn('nginx', ['-p', folder, '-c', 'nginx.conf'], { stdio: ['ignore', 'ignore', 'inherit'] });
  await once(nginx, 'spawn');
  const closed = once(nginx, 'close');
  const destination = { url: `https://localhost:${port}`, authority: { host: 'localhost', certificate } };
  await vi.waitUntil(async () => (await probeCertificate(destination)) === 'trusted', { timeout: 30_000 });
  return {
    async stop() {
      nginx.kill();
      await closed;
    },
  };
}
