import { execFile, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect } from '@playwright/test';

const PORT_BASE = Number(process.env.PORT_BASE ?? 19400);
const IDS = [1, 2, 3];
const output = (project) =>
  join(import.meta.dirname, '../../../src', project, 'bin', process.env.CONFIGURATION ?? 'Debug', 'net10.0');
const built = (project, file) => join(process.env.CLUSTERLOG_TOOLS ?? output(project), file);
const SERVER = built('ClusterLog.Server', 'clusterlog-server.dll');
const CLI = built('ClusterLog.Cli', 'clusterlog.dll');

/** Three brokers on loopback, with their data in a temporary directory. */
class Cluster {
  folder = mkdtempSync(join(tmpdir(), 'clusterlog-console-'));
  login = {};
  log = '';
  #processes = new Map();

  constructor(portOffset) {
    this.portBase = PORT_BASE + portOffset;
    process.on('exit', () => this.#processes.forEach((child) => child.kill('SIGKILL')));
  }

  address(id, listener = 0) {
    return `127.0.0.1:${this.portBase + 10 * (id - 1) + listener}`;
  }

  url(id = 1) {
    return `http://${this.address(id, 2)}`;
  }

  /** Runs the CLI and returns its output. A string is split at spaces. Rejects unless the exit code is 0. */
  async cli(args, input = '') {
    const env = { ...process.env, ...this.login, CLUSTERLOG_BOOTSTRAP: IDS.map((id) => this.address(id)).join() };
    const running = promisify(execFile)('dotnet', [CLI, ...(Array.isArray(args) ? args : args.split(' '))], { env });
    running.child.stdin.end(input);
    return (await running).stdout;
  }

  async kill(id) {
    const child = this.#processes.get(id);
    if (child?.kill('SIGKILL')) {
      await once(child, 'exit');
    }
  }

  signal(id, name) {
    this.#processes.get(id).kill(name);
  }

  async stop() {
    await Promise.all(IDS.map((id) => this.kill(id)));
    rmSync(this.folder, { recursive: true });
  }

  spawnIfStopped(id, args) {
    if (!this.#processes.has(id)) {
      const child = spawn('dotnet', [SERVER, ...args], { cwd: this.folder });
      [child.stdout, child.stderr].forEach((stream) => stream.on('data', (text) => (this.log += text)));
      this.#processes.set(id, child.on('exit', () => this.#processes.delete(id)));
    }
  }

  async waitUntilReady(ids = IDS) {
    await expect(async () => {
      for (const id of ids) {
        const response = await fetch(`${this.url(id)}/health/ready`).catch(() => null);
        expect(response?.status, `broker ${id} is ready\n${this.log.slice(-2000)}`).toBe(200);
      }
    }).toPass({ timeout: 90_000, intervals: [200] });
  }
}

/** One process per broker, with logins, ACLs and auditing. Every user has the same password. */
export class SecureCluster extends Cluster {
  password = randomUUID();
  objects = join(this.folder, 'objects');
  login = { CLUSTERLOG_USER: 'admin', CLUSTERLOG_PASSWORD: this.password };

  /** Starts the brokers that are not running. */
  async start() {
    writeFileSync(join(this.folder, 'password'), this.password, { mode: 0o600 });
    mkdirSync(this.objects, { recursive: true });
    const settings = [
      `TieredStorage.Location=${this.objects}`, 'Push.AllowedDestinations=127.0.0.1',
      'Links.AllowedSources=127.0.0.1',
      'Authentication.Mode=required', 'Authentication.AdminPasswordFile=password', 'Authorization.Mode=enforce', 'Audit.Enabled=true',
      'Storage.WalFileBytes=32MiB', 'Replication.CatchUpBytesPerSecondMax=1MiB',
    ];
    IDS.forEach((id) => this.spawnIfStopped(id, [
      'run', '--broker-id', id, '--data-dir', `broker-${id}`, '--web', 'console',
      '--client-listen', this.address(id), '--peer-listen', this.address(id, 1), '--http-listen', this.address(id, 2),
      '--cluster', IDS.map((member) => `${member}=${this.address(member, 1)}`).join(),
      ...settings.flatMap((setting) => ['--set', setting]),
    ]));
    await this.waitUntilReady();
  }
}

/** `dev --demo`: one process, no logins. */
export class DemoCluster extends Cluster {
  async start() {
    this.spawnIfStopped(1, ['dev', '--demo', '--port-base', this.portBase]);
    await this.waitUntilReady();
  }
}

/** One broker without logins, for a link to copy from. */
export class SourceCluster extends Cluster {
  async start() {
    this.spawnIfStopped(1, [
      'run', '--broker-id', 1, '--data-dir', 'broker-1', '--web', 'api', '--cluster', `1=${this.address(1, 1)}`,
      '--client-listen', this.address(1), '--peer-listen', this.address(1, 1), '--http-listen', this.address(1, 2),
      '--set', 'Storage.WalFileBytes=32MiB',
    ]);
    await this.waitUntilReady([1]);
  }
}

/** One broker without logins, with the console and the Redis and AWS gateways. */
export class GatewayCluster extends Cluster {
  async start() {
    this.spawnIfStopped(1, [
      'run', '--broker-id', 1, '--data-dir', 'broker-1', '--web', 'console', '--cluster', `1=${this.address(1, 1)}`,
      '--client-listen', this.address(1), '--peer-listen', this.address(1, 1), '--http-listen', this.address(1, 2),
      '--aws-listen', this.address(1, 5), '--redis-listen', this.address(1, 7), '--set', 'Storage.WalFileBytes=32MiB',
    ]);
    await this.waitUntilReady([1]);
  }
}
