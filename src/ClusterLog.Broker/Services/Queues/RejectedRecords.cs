using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using ClusterLog.Broker.Foundation.Telemetry;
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
    /// <summary>Adds the topic NAME.dead, has the subscription park the records, or turns rejects into acks.</summary>
    /// <param name="discards">Whether the caller's protocol drops rejected records that have no place to go.</param>
    /// <returns>The items to settle. Pass their results to <see cref="CountDiscarded"/>.</returns>
    public static async ValueTask<IReadOnlyList<SettledItem>> PrepareAsync(
        ServiceRequest request,
        string name,
        string topic,
        IReadOnlyList<SettledItem> items,
        bool discards,
        int timeoutMs)
    {
        // Below this level, a gateway may be too old to say that it discards instead.
        var snapshot = request.Services.Metadata.Snapshot;
        if ((snapshot.FeatureLevel < FeatureLevel.TieringOff && !discards) || !items.Any(IsReject)
            || snapshot.Subscriptions.GetValueOrDefault(name) is not { Settings.DeadLetterTopic: "" } queue)
        {
            return items;
        }

        request.Access.Queue(name, topic);

        // The creator of a pattern chose to have no dead letters, which cannot be changed.
        if (discards || queue.Patterns is not null)
        {
            return queue.Settings.KeepsRejected
                ? items
                : [.. items.Select(static item => IsReject(item) ? item with { Verb = SettleVerb.Ack } : item)];
        }

        var timeout = request.Services.AdminTimeout(timeoutMs);
        var refusal = AutomaticLetterTopic.Check(request, name);
        if (refusal == LetterRefusal.None)
        {
            refusal = await TryAddTopicAsync(request, queue, timeout);
        }

        // Below this level the rejects fail, and their error names the setting. Only the first reason is stored, so
        // that workers with different rights do not cause a commit each.
        if (refusal != LetterRefusal.None && !queue.Settings.AwaitsLetterTopic
            && snapshot.FeatureLevel >= FeatureLevel.Letters)
        {
            await ParkAsync(request, name, refusal, timeout);
        }

        return items;
    }

    /// <summary>Counts the rejected records that were acknowledged instead.</summary>
    /// <param name="asked">The items that <see cref="PrepareAsync"/> got.</param>
    /// <param name="settled">Those that it returned.</param>
    /// <param name="errors">Their results.</param>
    public static void CountDiscarded(
        ServiceRequest request,
        IReadOnlyList<SettledItem> asked,
        IReadOnlyList<SettledItem> settled,
        IReadOnlyList<ErrorCode> errors)
    {
        for (var i = 0; i < asked.Count && !ReferenceEquals(asked, settled); i++)
        {
            if (asked[i].Verb != settled[i].Verb && errors[i] == ErrorCode.None)
            {
                request.Services.Metrics.RecordsDiscarded(BrokerMetrics.Rejected, asked[i].Count);
            }
        }
    }

    private static bool IsReject(SettledItem item) => item.Verb == SettleVerb.Reject;

    private static async Task<LetterRefusal> TryAddTopicAsync(
        ServiceRequest request, SubscriptionInfo queue, TimeSpan timeout)
    {
        var (metadata, topic) = (request.Services.MetadataService, queue.Name + SubscriptionInfo.DeadLetterSuffix);
        try
        {
            var change = SubscriptionSettingsText.ParseChange(
                queue.Name, [new(SubscriptionSetting.DeadLetterTopic, topic)]);
            if (!await TryCreateAsync(request, queue, topic, timeout))
            {
                request.Access.Topic(topic, AclOperation.Write);
            }

            // The worker's disconnection must not leave the topic without the setting.
            metadata.Preview(new AlterSubscriptionCommand(queue.Name, change));
            await metadata.AlterSubscriptionAsync(queue.Name, change, timeout, CancellationToken.None);
            request.AuditChange(
                $"subscription:{queue.Name}", $"add the dead-letter topic '{topic}' for a rejected record");
            request.AuditSuccess();
            return LetterRefusal.None;
        }
        catch (BrokerException error) when (!ErrorCodes.IsTransient(error.Code))
        {
            return error.Code switch
            {
                ErrorCode.AccessDenied => LetterRefusal.Taken,
                ErrorCode.TenantLimitExceeded => LetterRefusal.TenantLimit,
                _ => LetterRefusal.Unusable,
            };
        }
    }

    /// <summary>False if somebody else has created the topic, even a moment ago.</summary>
    private static async Task<bool> TryCreateAsync(
        ServiceRequest request, SubscriptionInfo queue, string topic, TimeSpan timeout)
    {
        var metadata = request.Services.MetadataService;
        var create = new CreateTopicCommand(topic, PartitionCount: 1, ReplicaCount: 0, CreationIdOf(queue), []);
        try
        {
            // The preview keeps a lasting refusal out of the metadata log.
            metadata.Preview(create);
            await metadata.CommitAsync(create, timeout, CancellationToken.None);
        }
        catch (BrokerException error) when (error.Code == ErrorCode.TopicAlreadyExists)
        {
            return false;
        }

        await metadata.WaitForLeadersAsync(topic, timeout, CancellationToken.None);
        return true;
    }

    /// <summary>The same for all rejects of a subscription, so that concurrent ones repeat one command.</summary>
    private static long CreationIdOf(SubscriptionInfo queue)
    {
        var identity = FormattableString.Invariant($"{queue.Name}/{queue.Id.Value}/{queue.CreationId}");
        var hash = BinaryPrimitives.ReadInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(identity)));
        return (hash & long.MaxValue) | 1;
    }

    private static async Task ParkAsync(ServiceRequest request, string name, LetterRefusal refusal, TimeSpan timeout)
    {
        var change = new SubscriptionSettingsChange
        {
            Values = SubscriptionSettings.Default with { LetterRefusal = refusal },
            Named = [LetterRefusalSetting.Descriptor],
        };
        await request.Services.MetadataService.AlterSubscriptionAsync(name, change, timeout, CancellationToken.None);
        request.AuditChange($"subscription:{name}", "park rejected records until it has a dead-letter topic");
        request.AuditSuccess();
    }
}
