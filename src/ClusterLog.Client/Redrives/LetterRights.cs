using ClusterLog.Client.Managing;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Redrives;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Steps;

namespace ClusterLog.Client.Redrives;

/// <summary>
/// Checks the steps of a redrive or purge first. Otherwise a record could be delivered again or its key be freed, and
/// the removal of its letter be denied.
/// </summary>
internal static class LetterRights
{
    /// <param name="access">The caller's connections.</param>
    /// <param name="subscription">Whose letters are removed.</param>
    /// <param name="leases">Whether the run leases the letters from the subscription that tracks them.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public static async Task RequireAsync(
        ClusterAccess access, string subscription, bool leases, CancellationToken cancellationToken)
    {
        if (GroupLetters.GroupOf(subscription) is { } group)
        {
            await StepPreview.RequireAsync(access, StepsOfGroup(group), cancellationToken).ConfigureAwait(false);
            return;
        }

        var found = await new SubscriptionLookup(access).FindAsync(subscription, cancellationToken)
            .ConfigureAwait(false);
        List<ChangeStep> steps =
        [
            ChangeStep.Use(AclResourceType.Subscription, subscription, AclOperation.Read),
            ChangeStep.Use(AclResourceType.Subscription, subscription, AclOperation.Alter),
        ];

        if (TopicName.IsPattern(found.Topic))
        {
            var topics = await access.RetryAsync(
                token => SubscribedTopics.FindAsync(access, found.Topic, subscription, token), cancellationToken)
                .ConfigureAwait(false);
            steps.AddRange(
                topics.Select(static topic => ChangeStep.Use(AclResourceType.Topic, topic.Name, AclOperation.Read)));
        }
        else
        {
            steps.Add(ChangeStep.Use(AclResourceType.Topic, found.Topic, AclOperation.Read));
        }

        var tracker = RedriveSubscription.NameOf(subscription);
        var onTracker = leases ? AclOperation.Read : AclOperation.Describe;
        foreach (var place in found.Letters.Where(static place => !place.IsBuffer))
        {
            steps.Add(ChangeStep.Use(AclResourceType.Topic, place.Topic, AclOperation.Read));
            if (!place.IsQueue)
            {
                steps.Add(DeadLetterQueue.TrackingStep(subscription, place.Topic));
                steps.Add(ChangeStep.Use(AclResourceType.Subscription, tracker, onTracker));
            }
        }

        await StepPreview.RequireAsync(access, steps, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>What it takes to remove a group's letters.</summary>
    public static ChangeStep[] StepsOfGroup(string group)
    {
        var (topic, queue) = (GroupLetters.TopicOf(group), GroupLetters.QueueOf(group));
        return
        [
            ChangeStep.Use(AclResourceType.Group, group, AclOperation.Read),
            ChangeStep.Use(AclResourceType.Topic, topic, AclOperation.Read),
            DeadLetterQueue.TrackingStep(queue, topic),
            ChangeStep.Use(AclResourceType.Subscription, RedriveSubscription.NameOf(queue), AclOperation.Describe),
        ];
    }
}
