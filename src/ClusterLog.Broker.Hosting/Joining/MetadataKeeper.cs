using System.Collections.Immutable;
using ClusterLog.Broker.Controllers.Features;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Foundation.Threads;
using ClusterLog.Replication.Peers;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Hosting.Joining;

/// <summary>
/// Where this broker leads the metadata: raises the cluster's feature level (<see cref="LevelRaiser"/>), gives it its id, and has other brokers vote as brokers come, go, drain or
/// stay away. All that it decides stands in the metadata, and is checked there against what it was decided on; how long a
/// broker has been away, a new leader finds out anew.
/// </summary>
internal sealed class MetadataKeeper : IAsyncDisposable
{
    /// <summary>How long a voter may be away before another votes in its place, if there is one. A restart is shorter.</summary>
    public static readonly TimeSpan AwayMax = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    /// <summary>The same in a new cluster, which can do little until this has given it its feature level.</summary>
    private static readonly TimeSpan FirstInterval = TimeSpan.FromMilliseconds(20);

    private readonly PeerOptions _options;
    private readonly IMetadataGroup _group;
    private readonly MetadataService _metadata;
    private readonly PeerMesh _mesh;
    private readonly Random _random;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly LevelRaiser _levels;
    private readonly Dictionary<int, long> _awaySince = [];
    private readonly CancellationTokenSource _stopping = new();
    private Task _running = Task.CompletedTask;

    public MetadataKeeper(
        PeerOptions options,
        IMetadataGroup group,
        MetadataService metadata,
        PeerMesh mesh,
        Random random,
        TimeProvider time,
        ILogger logger)
    {
        (_options, _group, _metadata, _mesh) = (options, group, metadata, mesh);
        (_random, _time, _logger) = (random, time, logger);
        _levels = new LevelRaiser(options, group, metadata, mesh, logger);
    }

    public void Start() => _running = RunAsync();

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _running;
        _stopping.Dispose();
    }

    private async Task RunAsync()
    {
        while (!_stopping.IsCancellationRequested)
        {
            try
            {
                await ProcessAsync();
            }
            catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
            {
                return;
            }
            catch (Exception error)
            {
                // Nothing of this loop is expected to fail; a cluster that silently kept its old voters would be worse.
                _logger.KeeperFailed(error);
            }
        }
    }

    private async Task ProcessAsync()
    {
        var time = Beat.Of(_time);
        while (true)
        {
            await Task.Delay(_group.Snapshot.ClusterId == 0 ? FirstInterval : Interval, time, _stopping.Token);
            if (!_group.IsLeader)
            {
                _awaySince.Clear();
                continue;
            }

            try
            {
                await LookAsync(_group.Snapshot);
            }
            catch (BrokerException error)
            {
                _logger.KeeperRetried(error.Message);
            }
        }
    }

    private async Task LookAsync(MetadataSnapshot snapshot)
    {
        if (await _levels.TryRaiseAsync(_stopping.Token) || snapshot.FeatureLevel < FeatureLevel.Joining)
        {
            return;
        }

        if (snapshot.ClusterId == 0)
        {
            if (CanBeNamed(snapshot))
            {
                var id = _random.NextInt64(1, long.MaxValue);
                ImmutableArray<int> founders = [.. _options.Cluster.Select(static member => member.BrokerId).Order()];
                await _metadata.ProposeAsync(new NameClusterCommand(id, founders), _stopping.Token);
                _logger.ClusterNamed(id.ToString("x16", System.Globalization.CultureInfo.InvariantCulture));
            }

            return;
        }

        NoteAway(snapshot);
        var voters = VoterChoice.Choose(snapshot, IsAway, IsThere);
        if (!snapshot.MetadataVoters.SetEquals(voters))
        {
            ImmutableArray<int> before = [.. snapshot.MetadataVoters];
            await _metadata.ProposeAsync(new SetMetadataVotersCommand(before, voters), _stopping.Token);
            _logger.VotersChosen(string.Join(", ", voters), string.Join(", ", before));
        }
    }

    /// <summary>All founders have been here.</summary>
    private bool CanBeNamed(MetadataSnapshot snapshot) =>
        _options.Cluster.Count > 0
        && _options.Cluster.All(member => snapshot.Brokers.ContainsKey(member.BrokerId));

    private void NoteAway(MetadataSnapshot snapshot)
    {
        var now = _time.GetTimestamp();
        foreach (var broker in snapshot.MetadataMembers)
        {
            if (IsThere(broker))
            {
                _awaySince.Remove(broker);
            }
            else
            {
                _awaySince.TryAdd(broker, now);
            }
        }
    }

    private bool IsThere(int broker) => broker == _options.BrokerId || _mesh.IsConnected(new ReplicaId(broker));

    private bool IsAway(int broker) =>
        _awaySince.TryGetValue(broker, out var since) && _time.GetElapsedTime(since) >= AwayMax;
}
