using System.Numerics;
using System.Runtime.CompilerServices;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Cli.Connection;

/// <summary>
/// Reads a compacted topic to its end so that each key's latest record comes last, even if the topic has grown.
/// </summary>
internal static class ParentsFirst
{
    public static IAsyncEnumerable<ConsumedRecord> ConsumeAsync(
        ClusterLogClient client, ConsumeOptions options, CancellationToken cancellationToken) =>
        options is { UntilEnd: true, Partitions: null or { Count: > 1 } }
            ? ReadAsync(client, options, cancellationToken)
            : client.ConsumeAsync(options, cancellationToken);

    /// <summary>A parent's number is below half of its child's, so it is in an earlier stage.</summary>
    private static int StageOf(int partition) => BitOperations.Log2((uint)partition + 1);

    private static async IAsyncEnumerable<ConsumedRecord> ReadAsync(
        ClusterLogClient client, ConsumeOptions options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var stage in await PlanAsync(client, options, cancellationToken))
        {
            await foreach (var record in client.ConsumeAsync(stage, cancellationToken))
            {
                yield return record;
            }
        }
    }

    private static async Task<ConsumeOptions[]> PlanAsync(
        ClusterLogClient client, ConsumeOptions options, CancellationToken cancellationToken)
    {
        DescribeTopicResponse topic;
        try
        {
            var request = new DescribeTopicRequest(options.Topic);
            topic = await client.Access.RetryAsync(
                token => client.Access.CallAnyOnceAsync<DescribeTopicRequest, DescribeTopicResponse>(request, token),
                cancellationToken);
        }
        catch (ClusterLogException error) when (error.Code is ErrorCode.UnknownTopic or ErrorCode.AccessDenied)
        {
            // The consumer reports it in its own words.
            return [options];
        }

        var isCompacted = topic.Config.Any(static one =>
            one.Key == TopicSetting.Cleanup && one.Value.Contains("compact", StringComparison.Ordinal));
        if (!isCompacted)
        {
            return [options];
        }

        var partitions = options.Partitions ?? Enumerable.Range(0, topic.Partitions.Count);
        return [.. partitions.Order().GroupBy(StageOf).Select(stage => options with { Partitions = [.. stage] })];
    }
}
