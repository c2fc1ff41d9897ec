using ClusterLog.Broker.State.Metadata;
using ClusterLog.Features.Links;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Links.Control;

/// <summary>What the parts of one controller share. Thread safe.</summary>
/// <param name="source">Null if the link's secrets are missing.</param>
internal sealed class ControlledLink(LinkInfo first, LinkEnvironment environment, ILinkSource? source)
{
    /// <summary>How many metadata commands are proposed at a time. They share fsyncs.</summary>
    private const int ProposalsMax = 32;

    public string Name => first.Name;

    public LinkEnvironment Environment => environment;

    public LinkStore Store => environment.Store;

    public LinkTimings Timings => environment.Timings;

    public TimeProvider Time => environment.Time;

    public ILogger Logger => environment.Logger;

    public ILinkSource Source => source ?? throw new SourceException(
        $"The credentials of link '{first.Name}' are missing, as after a restore. Set them again.");

    /// <summary>Runs a step that proposes metadata commands for each item, several at a time.</summary>
    public static Task ForEachAsync<T>(IEnumerable<T> items, Func<T, Task> step, CancellationToken cancellationToken) =>
        Parallel.ForEachAsync(
            items,
            LinkTasks.AtMost(ProposalsMax, cancellationToken),
            async (item, token) => await step(item).WaitAsync(token));

    public static TopicPartition[] PartitionsOf(IEnumerable<TopicInfo> topics) =>
    [
        .. from topic in topics
           from partition in topic.Partitions
           select new TopicPartition(topic.Name, partition.Partition),
    ];

    /// <summary>The link in the newest metadata.</summary>
    /// <exception cref="OperationCanceledException">It was deleted or changed, so the controller ends.</exception>
    public LinkView Read()
    {
        var snapshot = environment.Snapshot;
        return new(LinkEnvironment.Find(snapshot, first) ?? throw new OperationCanceledException(), snapshot);
    }

    public string Explain(Exception error) => environment.Explain(first, error);

    /// <summary>Repeats a step until it is cancelled. A step that fails is retried at the next turn.</summary>
    public async Task RepeatAsync(
        Func<CancellationToken, Task> step, Func<TimeSpan> interval, CancellationToken cancellationToken)
    {
        await Task.Yield();
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                await step(cancellationToken).WaitAsync(cancellationToken);
            }
            catch (Exception error)
            {
                // Steps report their expected failures themselves. This logs the others.
                Explain(error);
            }

            await environment.PauseAsync(interval(), cancellationToken);
        }
    }
}

/// <summary>A link, and the metadata that it was read from.</summary>
internal readonly record struct LinkView(LinkInfo Link, MetadataSnapshot Snapshot)
{
    /// <summary>The link's topics in one of these states.</summary>
    public TopicInfo[] TopicsIn(params MirrorState[] states)
    {
        var topics = Snapshot.Topics;
        return
        [
            .. Link.Mirrors.Values
                .Where(mirror => states.Contains(mirror.State))
                .Select(mirror => topics.GetValueOrDefault(mirror.Topic))
                .OfType<TopicInfo>(),
        ];
    }
}
