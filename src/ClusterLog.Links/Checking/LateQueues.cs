using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Client;
using ClusterLog.Links.Queues;
using ClusterLog.Protocol.Links;

namespace ClusterLog.Links.Checking;

/// <summary>Compares the queues and routes that a link no longer copies with those of its native source.</summary>
/// <param name="findings">Several threads add to it.</param>
internal sealed class LateQueues(
    ClientServices services, Admin source, CheckScope scope, ICollection<LinkFinding> findings)
{
    private const int RequestsMax = 16;
    private const string Missing = "exists only at the source, and the link no longer copies it.";
    private const string Differs = "differs from the source's, and the link no longer copies it.";

    /// <param name="local">The snapshot of the scope.</param>
    public async Task CheckAsync(MetadataSnapshot local, QueueDefinitions left, CancellationToken cancellationToken)
    {
        foreach (var entry in left.Entries)
        {
            var own = local.Catalog.Find(entry.Key);
            if (own is null || DefinitionHash.OfValue(own) != DefinitionHash.OfValue(entry))
            {
                var problem = own is null ? Missing : Differs;
                Warn(DefinitionCheck.KindOf(entry), entry.Key.Resource, $"{DefinitionCheck.NameOf(entry)} {problem}");
            }
        }

        foreach (var chunk in left.Subscriptions.Chunk(RequestsMax))
        {
            await Task.WhenAll(chunk.Select(one => CheckAsync(local, one, cancellationToken)));
        }
    }

    private async Task CheckAsync(MetadataSnapshot local, CopiedSubscription wanted, CancellationToken token)
    {
        if (!local.Subscriptions.TryGetValue(wanted.Name, out var own))
        {
            Warn("queue", wanted.Name, $"The subscription {Missing}");
            return;
        }

        if (!CopiedDefinitionRules.IsAlike(own, wanted))
        {
            Warn("queue", wanted.Name, $"The subscription {Differs}");
        }

        try
        {
            var described = await source.DescribeSubscriptionAsync(wanted.Name, token);
            if (described.Unanswered is [var silent, ..])
            {
                Warn("queue", wanted.Name, $"The source does not report its progress in {silent}.");
            }

            var compared = described.Partitions
                .Where(one => scope.Promoted.Contains(one.Topic) && own.Includes(one.Topic));
            foreach (var topic in compared.GroupBy(static partition => partition.Topic))
            {
                var starts = topic.ToDictionary(static one => one.Partition, static one => one.LowWatermark.Value);
                await new LateProgress(services, findings).CheckQueueAsync(own, local.Topics[topic.Key], starts, token);
            }
        }
        catch (ClusterLogException error)
        {
            Warn("queue", wanted.Name, $"The source does not report its progress. {error.Message}");
        }
    }

    private void Warn(string kind, string name, string message) =>
        findings.Add(new(FindingSeverity.Warning, kind, name, message));
}
