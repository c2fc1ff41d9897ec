using ClusterLog.Backup;
using ClusterLog.Backup.Scheduling;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Http;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Client;
using ClusterLog.Gateways.Sessions;
using ClusterLog.ObjectStorage;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Storage.Encryption;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Server.Hosting;

/// <summary>
/// Runs a <see cref="BackupScheduler"/> in a broker. A backup is an ordinary client of the cluster, so its records use
/// the client ports and stay off the peer connections.
/// </summary>
internal sealed class BackupService(GatewayAccess access, ILoggerFactory loggers)
    : BackgroundService, IBackupHost, IAsyncDisposable
{
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(5);

    private readonly LocalBroker _broker = new(access);

    private BrokerOptions Options => access.Options;

    public IBackupHost.ClusterSnapshot? Read()
    {
        var isServing = _broker.IsServing;
        var metadata = access.Services.Metadata.Snapshot;
        var nowMs = access.Services.Clock.ConfirmedMs;
        return !isServing || metadata.ClusterId == 0 || nowMs <= 0 ? null : new(
            ClusterIdentity.Format(metadata.ClusterId),
            metadata.Catalog.Find(ScheduleState.Key),
            metadata.Topics.Values.Any(static topic => !topic.IsInternal && !topic.Config.IsRestoring),
            DateTimeOffset.FromUnixTimeMilliseconds(nowMs));
    }

    public ClusterLogClient Connect() => new(new()
    {
        Bootstrap = [_broker.ClientAddress],
        Tls = ClientPool.TlsOf(_broker),
        Credentials = LogIn(Options.Backup.User),
        ClientName = "clusterlog-backup",
        FrameBytesMax = BackupRun.FrameBytesMax,
    });

    public BackupRepository OpenRepository()
    {
        var backup = Options.Backup;
        var cipher = backup.KeyFile.Length > 0 ? new DataCipher([MasterKeyFile.Read(backup.KeyFile)]) : null;
        return new(ObjectStores.Open(backup.Location, backup.Endpoint, backup.Region), cipher);
    }

    public async ValueTask DisposeAsync()
    {
        Dispose();

        // A hung network mount must not keep the broker from stopping.
        await (ExecuteTask ?? Task.CompletedTask).WaitAsync(StopTimeout, access.Services.Time)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var backup = Options.Backup;
        var scheduler = new BackupScheduler(
            new(Options.BrokerId, new(backup.Interval, backup.Offset), backup.Location, backup.Keep),
            this,
            access.Services.Time,
            loggers.CreateLogger<BackupScheduler>());
        access.Services.Metrics.Backups.Read = () =>
            scheduler.Report() is var (age, failures) ? new(age, backup.Interval.TotalSeconds, failures) : null;
        try
        {
            await scheduler.RunAsync(stoppingToken);
        }
        catch (Exception) when (stoppingToken.IsCancellationRequested)
        {
            // The broker stops. Another one, or this one after its restart, resumes an interrupted backup.
        }
    }

    private Credentials LogIn(string user) =>
        Options.Authentication.Mode == AuthenticationMode.Off || user == SecurityNames.Anonymous
            ? new()
            : _broker.ActAs(user, long.MaxValue)?.Credentials
                ?? throw new ClusterLogException(ErrorCode.UnknownUser, $"Backup.User '{user}' has no account.");
}
