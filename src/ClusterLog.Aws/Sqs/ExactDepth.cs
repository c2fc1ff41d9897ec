using ClusterLog.Client;

namespace ClusterLog.Aws.Sqs;

/// <summary>SQS cannot mark a count as unknown, so the answer waits while the leader reads due times.</summary>
internal static class ExactDepth
{
    /// <summary>Each count waits up to 2 s, and SDKs wait 30 s or longer for an answer.</summary>
    private const int CountsMax = 10;

    public static async Task<QueueDepth> CountAsync(AwsCall call, string queue)
    {
        var depth = await call.Admin.Queues.CountAsync(queue, call.Aborted);
        var before = long.MaxValue;

        // Without progress, the rest are new messages or those of a mirror.
        for (var counts = 1; counts < CountsMax && depth.Uninspected > 0 && depth.Uninspected < before; counts++)
        {
            before = depth.Uninspected;
            depth = await call.Admin.Queues.CountAsync(queue, call.Aborted);
        }

        return depth;
    }
}
