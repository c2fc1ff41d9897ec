using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Redrives;

namespace ClusterLog.Broker.Controllers.Surveys;

/// <summary>Counts the dead letters in the partitions that this broker leads, for the metrics. Thread safe.</summary>
internal sealed class LetterSurvey(WaitingLetters letters, Func<MetadataSnapshot> metadata)
{
    /// <summary>The subscriptions whose letters can wait here, the one with the most first.</summary>
    /// <exception cref="OperationCanceledException">The broker has stopped its shards.</exception>
    public async Task<IReadOnlyList<LetterDepth>> LookAsync()
    {
        var (snapshot, countAsync) = (metadata(), letters.NewCounter());
        List<LetterDepth> depths = [];
        foreach (var source in snapshot.Subscriptions.Values)
        {
            long? total = null;
            foreach (var queue in LetterQueues.Of(snapshot, source))
            {
                total = await countAsync(source.Name, queue) is { } count ? count + (total ?? 0) : total;
            }

            if (total is { } found)
            {
                depths.Add(new LetterDepth(source.Name, source.Topic, found));
            }
        }

        return [.. depths.OrderByDescending(static depth => depth.Letters)];
    }

    /// <summary>The groups that have had letters here, the one with the most first.</summary>
    /// <exception cref="OperationCanceledException">The broker has stopped its shards.</exception>
    public async Task<IReadOnlyList<GroupLetterDepth>> LookAtGroupsAsync()
    {
        var countAsync = letters.NewCounter();
        List<GroupLetterDepth> depths = [];
        foreach (var topic in metadata().Topics.Values)
        {
            if (GroupLetters.GroupOfTopic(topic.Name) is not { } group)
            {
                continue;
            }

            long? total = null;
            foreach (var partition in topic.Partitions)
            {
                // Most such topics are only a subscription's, and must not show up as groups.
                var queue = LetterQueues.OfGroup(group, partition);
                if (await countAsync(GroupLetters.SourceOf(group), queue) is { } count
                    && (count > 0 || queue.Progress is not null))
                {
                    total = count + (total ?? 0);
                }
            }

            if (total is { } found)
            {
                depths.Add(new GroupLetterDepth(group, found));
            }
        }

        return [.. depths.OrderByDescending(static depth => depth.Letters)];
    }
}
