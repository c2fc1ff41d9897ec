using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.Controllers.Sessions;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Simulation.Brokers;

/// <summary>The product's session keeper and queue reaper in one broker process. Idle until they are started.</summary>
internal sealed class SimulatedSessions
{
    private readonly BrokerLife _life;
    private readonly ILogger _logger;
    private bool _isStarted;

    public SimulatedSessions(BrokerLife life, SimulatedBroker broker, ILogger logger)
    {
        (_life, _logger) = (life, logger);
        Peers = new(life.Metadata, life.Mesh, life, life.Time);
        Reaper = new(life.Metadata, life.MetadataService, Peers, life.Time, logger);
        Keeper = new(broker.Id, life.Metadata, life.MetadataService, life.Mesh, life, life.Time)
        {
            BytesFrom = life.Mesh.LastHeardFrom,
            Ids = broker.RandomFor(BrokerStream.Sessions, broker.Starts),
        };
    }

    public SessionKeeper Keeper { get; }

    public CatalogPeers Peers { get; }

    /// <summary>Its own loop is never started, so there is nothing to dispose.</summary>
    private QueueReaper Reaper { get; }

    /// <summary>Does nothing the second time.</summary>
    public void Start()
    {
        if (!_isStarted)
        {
            _isStarted = true;
            Repeat(PeerSilence.Interval, () => Keeper.RunOnceAsync(_logger, CancellationToken.None));
            Repeat(2 * PeerSilence.Interval, () => Reaper.RunOnceAsync(CancellationToken.None));
            var retired = _life.Services.Shared.RetiredQueues;
            Repeat(PeerSilence.Interval, () => retired.RunOnceAsync(CancellationToken.None));
        }
    }

    private async void Repeat(TimeSpan pause, Func<Task> round)
    {
        while (!_life.IsDead)
        {
            await Task.Delay(pause, _life.Time);
            await round();
        }
    }
}
