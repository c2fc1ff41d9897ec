using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Features.Links;

/// <summary>
/// The link engine's changes of the metadata, from any broker. Each returns once this broker's snapshot has it, may be
/// repeated, and throws <see cref="BrokerException"/> if it is refused. Thread safe.
/// </summary>
internal sealed class LinkStore(ClientServices services)
{
    private const int StopMessageLengthMax = 500;

    /// <summary>Refused if the link has mirrors from another cluster.</summary>
    public Task RecordSourceAsync(LinkInfo link, string clusterId, CancellationToken cancellationToken = default) =>
        CommitAsync(new RecordLinkSourceCommand(link.Id, PrintableText.Shorten(clusterId)), cancellationToken);

    /// <summary>Proposes nothing unless the time is later than the stored one.</summary>
    public Task RecordOffsetsTimeAsync(LinkInfo link, long readAtMs, CancellationToken cancellationToken = default) =>
        readAtMs > link.OffsetsReadAtMs
            ? CommitAsync(new RecordOffsetsTimeCommand(link.Id, readAtMs), cancellationToken)
            : Task.CompletedTask;

    /// <summary>Does not wait for leaders. Fails with TopicAlreadyExists if the name is in use.</summary>
    public async Task CreateMirrorAsync(
        LinkInfo link,
        string name,
        Guid sourceTopicId,
        int partitions,
        TopicConfig config,
        CancellationToken cancellationToken = default)
    {
        config = config with { IsRestoring = false, MirrorLink = link.Name };
        TopicDescriptors.Table.ThrowIfInvalid(config.Refuse());
        TopicConfigText.RequireSupported(config, services.Options);
        var creationId = services.MetadataService.NextChangeId();
        var topic = new CreateTopicCommand(name, partitions, link.Definition.Replicas, creationId, []);
        var command = new CreateMirrorCommand(link.Id, new(name, sourceTopicId), topic with { Config = config });
        await CommitAsync(command, cancellationToken);
    }

    /// <summary>
    /// Adds missing partitions, then copies the settings. If only the settings are refused, the partitions stay. It
    /// proposes nothing if nothing differs, so it can be called in every round.
    /// </summary>
    /// <param name="config">The source's settings; null to leave the mirror's alone.</param>
    /// <param name="link">As of before the topic's adoption, if it has just been adopted.</param>
    public async Task UpdateMirrorAsync(
        LinkInfo link, string name, int partitions, TopicConfig? config, CancellationToken cancellationToken = default)
    {
        var topic = services.Metadata.Snapshot.Topics.GetValueOrDefault(name);
        if (topic is null || partitions > topic.Partitions.Length)
        {
            var grow = new GrowMirrorCommand(link.Id, name, partitions, [])
            {
                Splits = config?.Splits,
                HasCopied = config?.Splits is not null && link.Mirrors.ContainsKey(name),
            };
            await CommitAsync(grow, cancellationToken);
        }

        if (config is not null && topic is not null && MirrorSettings.Merge(config, topic.Config) != topic.Config)
        {
            // Without the preview, a refusal would add an entry to the metadata log in every round.
            var command = new ConfigureMirrorCommand(link.Id, name, config);
            TopicConfigText.RequireSupported(config with { RemoteStorage = false }, services.Options);
            services.MetadataService.Preview(command);
            await CommitAsync(command, cancellationToken);
        }
    }

    /// <summary>Ignored unless the topic is Copying or Promoting.</summary>
    /// <param name="topicId">The mirror's id, so that a late call spares a new copy with the same name.</param>
    public Task StopAsync(
        LinkInfo link,
        string topic,
        MirrorStopReason reason,
        string message,
        Guid topicId = default,
        CancellationToken cancellationToken = default)
    {
        message = PrintableText.Shorten(message, StopMessageLengthMax);
        var command = new StopMirrorCommand(link.Id, topic, reason, message);
        if (services.Metadata.Snapshot.FeatureLevel >= FeatureLevel.Failover)
        {
            command = command with { NowMs = services.Clock.LatestMs };
        }

        return CommitAsync(command with { Guard = TopicGuard.Of(topic, topicId) }, cancellationToken);
    }

    /// <summary>Needs <see cref="FeatureLevel.Failover"/>.</summary>
    public Task RecordFirstGapAsync(LinkInfo link, string topic, string loss, CancellationToken token) =>
        CommitAsync(new RecordFirstGapCommand(link.Id, topic, loss), token);

    /// <summary>Makes a mirror an old copy. Refused unless it is stopped.</summary>
    public Task RetireAsync(LinkInfo link, TopicInfo topic, DateTimeOffset now, CancellationToken cancellationToken) =>
        CommitAsync(new RetireMirrorCommand(link.Id, topic.Name, topic.Id, now.ToUnixTimeSeconds()), cancellationToken);

    /// <summary>Skips topics that are not Promoting. Fence only those that are Fencing afterwards.</summary>
    public Task BeginFencingAsync(
        LinkInfo link, IEnumerable<string> topics, CancellationToken cancellationToken = default) =>
        CommitAsync(new BeginFencingCommand(link.Id, [.. topics]), cancellationToken);

    /// <param name="fenced">The position of every partition at its fence, with the error of its queue progress.</param>
    public Task FinishPromotionAsync(
        LinkInfo link,
        string topic,
        IEnumerable<MirrorPartition> fenced,
        IEnumerable<TransactionInDoubt>? transactions = null,
        CancellationToken cancellationToken = default)
    {
        var positions = fenced.Select(static one => one with { Error = PrintableText.Shorten(one.Error) });
        var command = new FinishPromotionCommand(link.Id, topic, [.. positions])
        {
            NowMs = ExpiryRules.TimeFor(services.Metadata.Snapshot, services.Clock.LatestMs),
            Transactions = [.. transactions ?? []],
        };
        return CommitAsync(command, cancellationToken);
    }

    /// <summary>Ignored unless the link is waiting to demote the source's topic.</summary>
    public Task RecordDemotionAsync(
        LinkInfo link, string topic, SourceDemotion result, CancellationToken cancellationToken) =>
        CommitAsync(new RecordDemotionCommand(link.Id, topic, result), cancellationToken);

    private Task<MetadataResult> CommitAsync(LinkCommand command, CancellationToken cancellationToken) =>
        services.MetadataService.CommitAsync(command, services.AdminTimeout(0), cancellationToken);
}
