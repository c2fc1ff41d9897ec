using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.Hosting.Native;
using ClusterLog.Broker.Services;
using ClusterLog.Replication.Foundation.Threads;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Features.Forwarding;

/// <summary>Builds and runs what routes dead letters and delayed messages, and looks after their queues.</summary>
internal sealed class LetterParts : IFeatureJob
{
    private readonly LetterForwarder _forwarder;
    private readonly LetterSweeper _sweeper;
    private readonly DelayForwarder _delays;
    private readonly Rounds _counting;

    public LetterParts(ClientServices services, LetterBox box, DeadLetterCourier courier, ILoggerFactory loggers)
    {
        var dropped = new DroppedCopies(services);
        _forwarder = new LetterForwarder(services.Time)
        {
            Metadata = () => services.Metadata.Snapshot,
            SyncMetadata = services.MetadataBarrier.TryPassAsync,
            NewForwarding = () => new(courier.AppendAsync, box.BytesMax, services.Clock, dropped),
            TryOpen = new RouteTopicCreator(services).TryOpenAsync,
            Letters = services.WaitingLetters,
            Reader = services.ColdFetches.Leases,
            Authorization = services.Options.Authorization,
            Logger = loggers.CreateLogger(LogCategories.DeadLetterCourier),
        };
        _sweeper = new LetterSweeper(
            services.Options.BrokerId,
            services.Metadata,
            services.MetadataService,
            services.Leaders,
            partition => LeaderRead.ReadLatestAsync(services, partition, isUncommitted: true),
            _forwarder,
            services.Time);
        _delays = new(services, courier);
        _counting = new(
            TimeSpan.FromMilliseconds(500),
            services.Time,
            new UnroutedLetterCounter(services).RunOnceAsync,
            _forwarder.Logger.LetterSweeperFailed);
        box.OnAppended = _forwarder.Wake;
    }

    public void Start()
    {
        _sweeper.Start();
        _delays.Start();
        _counting.Start();
    }

    public async ValueTask DisposeAsync()
    {
        await _counting.DisposeAsync();
        await _delays.DisposeAsync();
        await _sweeper.DisposeAsync();
        await _forwarder.DisposeAsync();
    }
}
