using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Queues;

/// <summary>Gives a queue the dead-letter topic that a subscription has from its start.</summary>
internal static class DeadLetterSetup
{
    public const string Suffix = ".dead";

    /// <summary>Changes nothing if the queue has one.</summary>
    public static async Task EnsureAsync(ClusterAccess access, string queue, CancellationToken cancellationToken)
    {
        var found = await new SubscriptionLookup(access).FindAsync(queue, cancellationToken).ConfigureAwait(false);
        if (!found.Settings.Contains(new(SubscriptionSetting.DeadLetterTopic, "none")))
        {
            return;
        }

        var topic = queue + Suffix;
        List<KeyValuePair<string, string>> settings = [new(SubscriptionSetting.DeadLetterTopic, topic)];
        var request = new AlterSubscriptionRequest(queue, settings, access.BrokerTimeoutMs);
        try
        {
            await access.RetryAsync(
                token => access.CallAnyOnceAsync<AlterSubscriptionRequest, AlterSubscriptionResponse>(request, token),
                cancellationToken).ConfigureAwait(false);
        }
        catch (ClusterLogException error) when (!error.IsTransient)
        {
            throw new ClusterLogException(
                ErrorCode.InvalidArgument,
                $"Queue '{queue}' has no dead-letter topic, and adding one failed: {error.Message} "
                + $"Run `clusterlog queue alter {queue} --config dead.letter.topic={topic}`.",
                error);
        }

        QueuesLog.DeadLetterTopicAdded(access.Logger, queue, topic);
    }
}
