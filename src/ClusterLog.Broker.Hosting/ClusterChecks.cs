using ClusterLog.Broker.Controllers.Moves;
using ClusterLog.Broker.Controllers.Paths;
using ClusterLog.Broker.Controllers.Repair;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation.Threads;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Hosting;

/// <summary>Runs a broker's checks of network paths and of its replicas, and answers those of its peers.</summary>
internal sealed class ClusterChecks : IAsyncDisposable
{
    private const int DisputesNamedMax = 10;

    private static readonly TimeSpan MeasureTimeout = TimeSpan.FromSeconds(5);

    private readonly int _broker;
    private readonly IShardSet _shards;
    private readonly IPeerRequests _peers;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly ClientPortProbe _kafkaProbe;
    private readonly ReplicaReader _reader;
    private readonly LinkSamples _linkSamples;
    private readonly List<Rounds> _rounds = [];

    public ClusterChecks(
        int broker,
        IMetadataGroup metadata,
        MetadataService service,
        IShardSet shards,
        IPeerRequests peers,
        TimeProvider time,
        ILogger logger)
    {
        _broker = broker;
        _shards = shards;
        _peers = peers;
        _time = time;
        _logger = logger;
        CanConnect = (peer, token) => ClientPortProbe.CanConnectAsync(peer, time, token);
        Probe = new(() => metadata.Snapshot, peers, (peer, token) => CanConnect(peer, token));
        _kafkaProbe = new(() => metadata.Snapshot, peers, (peer, token) => CanConnect(peer, token)) { IsKafka = true };
        Paths = new(broker, () => metadata.Snapshot, peers, () => Probe.Closed.Union(_kafkaProbe.Closed), time, logger);
        _linkSamples = new(MeasureLinks);
        SlowLinks = new(broker, () => metadata.Snapshot, peers, _linkSamples.Take, time, logger);
        Replicas = new(broker, () => metadata.Snapshot, service, shards, peers, logger);
        _reader = new(broker, shards, peers);
        Disputes = new(broker, metadata, service, shards, _reader, logger);
    }

    /// <summary>Tries a peer's client address. The simulator has a network of its own.</summary>
    public Func<BrokerInfo, CancellationToken, Task<bool>> CanConnect { get; init; }

    public Func<IEnumerable<PeerStatus>> Links { get; init; } = static () => [];

    public SlowLinkMonitor SlowLinks { get; }

    public ClientPortProbe Probe { get; }

    public PathMonitor Paths { get; }

    public ReplicaComparer Replicas { get; }

    public DisputeResolver Disputes { get; }

    /// <summary>
    /// How many of this broker's replicas are disputed, or differed from another at the last comparison.
    /// </summary>
    public int Diverged =>
        Disputes.Disputed.Select(static partition => partition.Group).Union(Replicas.Diverged).Count();

    public void Start(ReplicationOptions options)
    {
        Start(PathMonitor.Interval, Paths.RunOnceAsync);
        SlowLinks.GivesWay = options.AvoidSlowLeaders;
        Start(LinkSamples.Interval, _linkSamples.SampleAsync);
        Start(SlowLinkMonitor.Interval, SlowLinks.RunOnceAsync);
        Start(options.ProbeInterval, Probe.RunOnceAsync);
        Start(options.ProbeInterval, _kafkaProbe.RunOnceAsync);
        Start(options.CompareInterval, Replicas.RunOnceAsync);
        Start(DisputeResolver.Interval, Disputes.RunOnceAsync);
    }

    public bool CanReach(int broker) =>
        broker == _broker || (_peers.IsConnected(new(broker)) && !Probe.Closed.Contains(broker));

    public IEnumerable<HealthProblem> FindProblems()
    {
        foreach (var path in Paths.Warnings)
        {
            yield return new(ProblemKind.PathBroken, path);
        }

        var saturated = Links().Select(static peer => peer.Problem).OfType<string>();
        foreach (var link in SlowLinks.Warnings.Concat(saturated))
        {
            yield return new(ProblemKind.NetworkSlow, link);
        }

        var named = Disputes.Disputed.Take(DisputesNamedMax).ToArray();
        foreach (var partition in named)
        {
            yield return new(ProblemKind.ReplicasDiverged, partition.Dispute!.Advise(partition))
            {
                Topic = partition.Topic,
                Partition = partition.Partition,
            };
        }

        var count = Diverged;
        if (count > named.Length)
        {
            yield return new(
                ProblemKind.ReplicasDiverged, $"the replicas of {HumanFormat.Count(count, "partition")} have diverged");
        }
    }

    /// <summary>Null if the broker does not answer in time.</summary>
    public async Task<DiskUsage?> MeasureAsync(int broker, CancellationToken cancellationToken)
    {
        if (broker != _broker)
        {
            return await DiskUsage.Call.TryAskAsync(_peers, new(broker), new(), MeasureTimeout, cancellationToken);
        }

        try
        {
            return await DiskUsage.MeasureAsync(_shards).WaitAsync(MeasureTimeout, _time, cancellationToken);
        }
        catch (TimeoutException)
        {
            return null;
        }
    }

    public void AddHandlers(PeerRouter router) => router
        .Add(PathReport.Call, Paths.Answer)
        .Add(LinkReport.Call, SlowLinks.Answer)
        .Add(LinkProbe.Call, static (_, _) => new NoFields())
        .Add(ChecksumQuestion.Call, question => question.AnswerAsync(_shards))
        .Add(PageQuestion.Call, (_, question, token) => _reader.AnswerAsync(question, token))
        .Add(DiskUsage.Call, _ => DiskUsage.MeasureAsync(_shards));

    public async ValueTask DisposeAsync()
    {
        foreach (var rounds in _rounds)
        {
            await rounds.DisposeAsync();
        }
    }

    private IEnumerable<MeasuredLink> MeasureLinks() =>
        from status in Links()
        where status.IsConnected
        let link = status.Link
        select new MeasuredLink(status.Peer.Value, link.RoundTrip, link.BytesPerSecond, link.IsSaturated);

    private void Start(TimeSpan interval, Func<CancellationToken, Task> round)
    {
        if (interval > TimeSpan.Zero)
        {
            _rounds.Add(new(interval, _time, round, _logger.CheckEnded));
            _rounds[^1].Start();
        }
    }
}
