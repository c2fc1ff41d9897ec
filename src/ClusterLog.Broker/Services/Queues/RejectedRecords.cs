using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Services.Queues;

/// <summary>Lets a reject settle its record on a subscription without a dead-letter topic.</summary>
internal static class RejectedRecords
{
    /// <returns>The items to settle.</returns>
    public static async ValueTask<IReadOnlyList<SettledItem>> PrepareAsync(
        ServiceRequest request, string name, string topic, IReadOnlyList<SettledItem> items, int timeoutMs)
    {
        // Below this level, a gateway may be too old to say that it discards instead.
        var snapshot = request.Services.Metadata.Snapshot;
        if (snapshot.FeatureLevel < FeatureLevel.TieringOff || !items.Any(IsReject)
            || snapshot.Subscriptions.GetValueOrDefault(name) is not { Settings.DeadLetterTopic: "" } queue)
        {
            return items;
        }

        request.Access.Queue(name, topic);
        if (queue.Patterns is not null)
        {
            // Its creator chose to have no dead letters, which cannot be changed for a pattern.
            return [.. items.Select(static item => IsReject(item) ? item with { Verb = SettleVerb.Ack } : item)];
        }

        await AddTopicAsync(request, snapshot, name, timeoutMs);
        return items;
    }

    private static bool IsReject(SettledItem item) => item.Verb == SettleVerb.Reject;

    /// <summary>Any worker may cause this, but a topic that exists may be someone else's, and needs Write.</summary>
    private static async Task AddTopicAsync(
        ServiceRequest request, MetadataSnapshot snapshot, string name, int timeoutMs)
    {
        var services = request.Services;
        var topic = name + SubscriptionInfo.DeadLetterSuffix;
        var timeout = services.AdminTimeout(timeoutMs);
        try
        {
            var change = SubscriptionSettingsText.ParseChange(name, [new(SubscriptionSetting.DeadLetterTopic, topic)]);
            if (snapshot.Topics.ContainsKey(topic))
            {
                request.Access.Topic(topic, AclOperation.Write);
            }

            // The worker's disconnection must not leave the topic without the setting.
            await services.MetadataService.MakeDeadLetterTopicAsync(null, topic, timeout, CancellationToken.None);
            await services.MetadataService.AlterSubscriptionAsync(name, change, timeout, CancellationToken.None);
            request.AuditChange($"subscription:{name}", $"add the dead-letter topic '{topic}' for a rejected record");
            request.AuditSuccess();
        }
        catch (BrokerException error) when (!ErrorCodes.IsTransient(error.Code))
        {
            // Only the request's rejects fail, and their error names the setting.
        }
    }
}
