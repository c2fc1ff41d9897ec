using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Links.Local;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Links.Control;

/// <summary>
/// Makes a local topic that was never written to the mirror of a source topic, so that applications and
/// <c>clusterlog apply</c> may declare their topics on both sites. Refusals are <see cref="BrokerException"/>s.
/// </summary>
internal sealed class TopicAdoption(ClientServices services, SourceTopic source, TopicInfo local)
{
    private const string Remedy = "Delete that, or exclude the topic.";

    private readonly LocalLeaders _leaders = new(services);

    /// <summary>Changes nothing.</summary>
    public async Task CheckAsync(CancellationToken cancellationToken)
    {
        try
        {
            await _leaders.RequireUnusedAsync(local, cancellationToken);
        }
        catch (BrokerException error) when (!error.IsTransient)
        {
            throw new BrokerException(error.Code, $"{error.Message} {Remedy}");
        }

        if (local.Partitions.Length > source.Partitions)
        {
            throw new BrokerException(
                ErrorCode.InvalidPartitionCount,
                $"This cluster has an unused topic with this name, but with {local.Partitions.Length} partitions; the "
                + $"source has {source.Partitions}. {Remedy}");
        }
    }

    /// <summary>Leaves it to the caller to add the partitions that only the source has.</summary>
    public async Task RunAsync(LinkInfo link, CancellationToken cancellationToken)
    {
        await CheckAsync(cancellationToken);
        var config = source.Config ?? TopicConfig.Default;
        if (config.Splits?.Last.To > local.Partitions.Length)
        {
            // They come with the partitions that they name.
            config = config with { Splits = null };
        }

        TopicDescriptors.Table.ThrowIfInvalid(config.Refuse());
        TopicConfigText.RequireSupported(config with { RemoteStorage = false }, services.Options);
        var command = new AdoptTopicCommand(
            link.Id, new(source.Name, source.Id), local.Id, local.Partitions.Length, config);
        services.MetadataService.Preview(command);
        await _leaders.ClaimAsync(local, cancellationToken);
        await RemoveExpiryAsync(cancellationToken);
        await services.MetadataService.CommitAsync(command, services.AdminTimeout(0), cancellationToken);
        services.Audit.RecordCopy(link.Name, "AdoptTopic", $"topic:{local.Name}", "make the unused topic a mirror");
    }

    /// <summary>The empty stream's expiry time would delete the source's records after the promotion.</summary>
    private async Task RemoveExpiryAsync(CancellationToken cancellationToken)
    {
        if (services.Metadata.Snapshot.Catalog.Find(ExpiryEntry.KeyOf(local.Name)) is { } expiry)
        {
            var changeId = DefinitionHash.OfName(expiry.Key) ^ (expiry.Version << 1);
            var command = new AlterCatalogCommand(changeId, [CatalogChange.Delete(expiry.Key, expiry.Version)]);
            await services.MetadataService.CommitAsync(command, services.AdminTimeout(0), cancellationToken);
        }
    }
}
