using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.Metadata;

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
                total = await countAsync(source, queue) is { } count ? count + (total ?? 0) : total;
            }

            if (total is { } found)
            {
                depths.Add(new LetterDepth(source.Name, source.Topic, found));
            }
        }

        return [.. depths.OrderByDescending(static depth => depth.Letters)];
    }
}
