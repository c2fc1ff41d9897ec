using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Features.Links;
using ClusterLog.Kafka.Tests;
using ClusterLog.Links.Rounds;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Links.Tests;

/// <summary>
/// A paused link with one empty mirror, whose state copiers a test runs by hand. It is also their source.
/// </summary>
internal sealed class StateRig(Site site) : ILinkSource
{
    public string Prefix { get; } = KafkaCluster.NewName();

    public string Topic => $"{Prefix}-a";

    public string Name => $"{Prefix}-link";

    public ClientServices Services => site.Services[1];

    public MetadataSnapshot Snapshot => Services.Metadata.Snapshot;

    public LinkInfo Link => Snapshot.Links[Name];

    public SourceContext Context => new(Link.Definition, new(), Services);

    /// <summary>Null makes the source unreachable.</summary>
    public IReadOnlyList<SourceOffset>? Offsets { get; set; } = [];

    public IReadOnlyList<AclEntry>? Acls { get; set; }

    public long End { get; set; } = 1_000;

    private static CancellationToken Cancelled => KafkaCluster.Cancelled;

    public static async Task<StateRig> StartAsync(TwoSites sites, Site? target = null)
    {
        var rig = new StateRig(target ?? sites.Target);
        var definition = sites.Source.LinkTo(LinkProtocol.Kafka, rig.Prefix) with { Name = rig.Name };
        var link = new LinkInfo(Random.Shared.NextInt64(1, long.MaxValue), definition) { IsPaused = true };
        await rig.Services.MetadataService.CommitAsync(new CreateLinkCommand(link), KafkaCluster.Patience, Cancelled);
        await new LinkStore(rig.Services).CreateMirrorAsync(rig.Link, rig.Topic, Guid.Empty, 1, new(), Cancelled);
        await rig.Services.MetadataService.WaitForLeadersAsync(rig.Topic, KafkaCluster.Patience, Cancelled);
        return rig;
    }

    /// <summary>Runs a round, and repeats it as a controller does while it fails with a transient error.</summary>
    public async Task<List<LinkFinding>> RunAsync(IStateCopier copier, long caughtUpAtMs = 0, bool isFinal = false)
    {
        var (topics, findings) = (new HashSet<string> { Topic }, new List<LinkFinding>());
        var ends = new Dictionary<TopicPartition, long> { [new(Topic, 0)] = End };
        var round = new CopyRound(Link, new("", false, [], []), topics, ends, caughtUpAtMs, isFinal ? topics : []);
        await KafkaCluster.UntilAsync(async () =>
        {
            try
            {
                findings.Clear();
                await copier.CopyAsync(round, findings, Cancelled);
                return true;
            }
            catch (BrokerException error) when (error.IsTransient)
            {
                return false;
            }
        });
        return findings;
    }

    public Task<IReadOnlyList<SourceOffset>> ReadOffsetsAsync(
        IReadOnlySet<string> topics, ICollection<LinkFinding> findings, CancellationToken cancellationToken) =>
        Task.FromResult(Offsets ?? throw new SourceException("The source is down."));

    public Task<IReadOnlyList<AclEntry>?> ReadAclsAsync(
        ICollection<LinkFinding> findings, CancellationToken cancellationToken) => Task.FromResult(Acls);

    public Task<SourceRoutes> LocateAsync(IReadOnlyCollection<string> topics, CancellationToken cancellationToken) =>
        Task.FromResult(new SourceRoutes("", topics.ToDictionary(name => name, _ => new SourceRoute(Guid.Empty, [1]))));

    public Task<SourceCluster> DescribeAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task<IReadOnlyDictionary<TopicPartition, SourceRange>> ReadRangesAsync(
        IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public ISourceReader OpenReader(int broker) => throw new NotSupportedException();

    public Task InspectAsync(
        SourceCluster cluster, ICollection<LinkFinding> findings, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    /// <summary>Fails over, because a paused link cannot be promoted.</summary>
    public async Task PromoteAsync()
    {
        var failover = new ControlLinkCommand(Link.Id, LinkAction.Failover, [], GapAcceptedAtMs: 0);
        await Services.MetadataService.CommitAsync(failover, KafkaCluster.Patience, Cancelled);
        await new LinkStore(Services).FinishPromotionAsync(Link, Topic, [new(0, 0, 0, 0, 0)], [], Cancelled);
    }

    /// <summary>Deletes the link and its mirror, so that they cost the other tests nothing.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Link.Unpromoted.Any())
        {
            await site.Native.Admin.DeleteTopicAsync(Topic, Cancelled);
        }

        await site.Native.Admin.Links.DeleteAsync(Name, Cancelled);
    }
}
