using ClusterLog.Client.Metadata;
using ClusterLog.Client.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Redrives;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Steps;

namespace ClusterLog.Client.Redrives;

/// <summary>Creates what a redrive of a group's letters needs; see <see cref="GroupLetters"/>.</summary>
internal static class GroupRedrive
{
    // Members retry and write letters themselves. They can only keep a key's order if they get one record at a time.
    private static readonly KeyValuePair<string, string>[] QueueSettings =
    [
        new(SubscriptionSetting.FailuresMax, "0"),
        new(SubscriptionSetting.DeadLetterTopic, "none"),
        new(SubscriptionSetting.Order, "key"),
    ];

    /// <summary>
    /// Checks the caller's rights, and creates the group's queue and the subscription that tracks letters.
    /// </summary>
    /// <returns>Where the letters wait.</returns>
    public static async Task<IReadOnlyList<LetterTopic>> PrepareAsync(
        ClusterAccess access, string group, CancellationToken cancellationToken)
    {
        var topics = await new WaitingLetters(access, GroupLetters.SourceOf(group))
            .FindAsync(forRemoval: true, cancellationToken).ConfigureAwait(false);
        var queue = GroupLetters.QueueOf(group);
        ChangeStep[] steps =
        [
            .. LetterRights.StepsOfGroup(group),
            ChangeStep.Use(AclResourceType.Topic, queue, AclOperation.Write),
        ];
        await StepPreview.RequireAsync(access, steps, cancellationToken).ConfigureAwait(false);

        var request = new CreateQueueRequest(
            queue, SecurityChange.NewId() & long.MaxValue, 1, 0, [], QueueSettings, [], 0, access.BrokerTimeoutMs)
        {
            HoldsRedriven = true,
        };
        try
        {
            await access.RetryAsync(
                token => access.CallAnyOnceAsync<CreateQueueRequest, CreateQueueResponse>(
                    request, token, changedTopic: queue),
                cancellationToken).ConfigureAwait(false);
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.SubscriptionAlreadyExists)
        {
            // By an earlier redrive.
        }

        // A topic that cannot have it, such as a compacted one, has to fail before any record is delivered again.
        await new DeadLetterQueue(access, queue).TrackAsync(GroupLetters.TopicOf(group), cancellationToken)
            .ConfigureAwait(false);
        return topics!;
    }
}
