using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Features.Links;
using ClusterLog.Links.Copying;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Messages;
using Microsoft.Extensions.Logging.Abstractions;
using static ClusterLog.Kafka.Tests.KafkaCluster;

namespace ClusterLog.Links.Tests.Copying;

/// <summary>A link with one mirror topic of a <see cref="ScriptedSource"/>, and a copier on each broker.</summary>
internal sealed class ScriptedLink(Site site, string topic, int partitions) : IAsyncDisposable
{
    private readonly string _name = NewName();
    private readonly List<Task> _running = [];
    private CancellationTokenSource _stopping = new();

    public ScriptedSource Source { get; } = new(topic, partitions);

    /// <summary>The source's first partition.</summary>
    public ScriptedSource.Log Log => Source.Logs[0];

    public string Topic => topic;

    public LinkCopier[] Copiers { get; private set; } = [];

    /// <summary>Runs before each append and may throw or hang.</summary>
    public Func<PartitionInfo, MirrorAppend, Task>? BeforeAppend { get; set; }

    public ClientServices Services => site.Services[1];

    public LinkInfo Link => Services.Metadata.Snapshot.Links[_name];

    public MirrorInfo Mirror => Link.Mirrors[topic];

    public static async Task<ScriptedLink> CreateAsync(
        Site site,
        int partitions = 1,
        TopicConfig? config = null,
        string suffix = "",
        long limit = 0,
        string clusterId = "scripted")
    {
        var created = new ScriptedLink(site, NewName() + suffix, partitions);
        var definition = new LinkDefinition(created._name, LinkProtocol.Kafka, ["127.0.0.1:1"], [created.Topic]);
        var link = new LinkInfo(Random.Shared.NextInt64(1, long.MaxValue), definition with { BytesPerSecond = limit })
        {
            SourceClusterId = created.Source.ClusterId = clusterId,
        };
        await created.CommitAsync(new CreateLinkCommand(link));
        await new LinkStore(created.Services).CreateMirrorAsync(
            link, created.Topic, created.Source.TopicId, partitions, config ?? TopicConfig.Default, Cancelled);
        return created;
    }

    /// <summary>Starts new copiers, which know only what the logs have stored.</summary>
    public async Task StartAsync(bool hasSource = true)
    {
        await DisposeAsync();
        _stopping = new();
        var (link, source) = (Link, hasSource ? Source : null);
        Copiers = [.. site.Services.OrderBy(one => one.Key)
            .Select(one => new LinkCopier(link, source, one.Value, NullLoggerFactory.Instance)
            {
                Append = (partition, append) => AppendAsync(one.Value, partition, append),
            })];
        _running.AddRange(Copiers.Select(copier => copier.RunAsync(_stopping.Token)));
    }

    public PartitionReport? Report(int partition = 0) => Copiers.SelectMany(copier => copier.Report().Partitions)
        .Where(report => report.Position.Partition == partition).MaxBy(report => report.Position.EndOffset);

    public Task<MirrorPosition> ReadStoredAsync() =>
        new MirrorWriter(Services).ReadAsync(Services.Metadata.Snapshot.Topics[topic].Partitions[0]);

    /// <summary>Waits until a partition has everything that the source has now.</summary>
    public Task CatchUpAsync(int partition = 0)
    {
        var nowMs = Services.Clock.LatestMs;
        return UntilAsync(() => Report(partition)?.Position.CaughtUpAtMs > nowMs);
    }

    public async Task<string> StoppedAsync(MirrorStopReason reason)
    {
        await UntilAsync(() => Mirror.State == MirrorState.Stopped);
        Assert.Equal(reason, Mirror.StopReason);
        return Mirror.StopMessage;
    }

    public Task ControlAsync(LinkAction action, bool acceptsGap = false) =>
        CommitAsync(new ControlLinkCommand(Link.Id, action, [], acceptsGap ? Services.Clock.LatestMs : 0));

    /// <summary>The offsets that a consumer gets, each checked against its record's value.</summary>
    public async Task<long[]> ReadOffsetsAsync()
    {
        var records = await site.ReadNativeAsync(topic);
        Assert.All(records, record => Assert.Equal(record.Offset.Value, long.Parse(record.Value!.Value.Span, null)));
        return [.. records.Select(record => record.Offset.Value).Order()];
    }

    public async ValueTask DisposeAsync()
    {
        if (_running.Count > 0)
        {
            await _stopping.CancelAsync();
            await Task.WhenAll(_running);
            _running.Clear();
            Assert.Equal(0, Source.OpenFetches);
        }

        _stopping.Dispose();
    }

    private async Task<MirrorPosition> AppendAsync(ClientServices services, PartitionInfo info, MirrorAppend append)
    {
        await (BeforeAppend?.Invoke(info, append) ?? Task.CompletedTask);
        return await new MirrorWriter(services).AppendAsync(info, append);
    }

    private Task<MetadataResult> CommitAsync(MetadataCommand command) =>
        Services.MetadataService.CommitAsync(command, Patience, Cancelled);
}
