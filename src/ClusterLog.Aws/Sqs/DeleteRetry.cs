using ClusterLog.Client;
using ClusterLog.Client.Queues;
using ClusterLog.Protocol;

namespace ClusterLog.Aws.Sqs;

/// <summary>
/// Repeats the deletes whose handles look outdated. A later lease that reaches no consumer is returned within
/// milliseconds, and the earlier handle then works again. The leader cannot tell such a lease from a delivered one.
/// </summary>
internal static class DeleteRetry
{
    // An AMQP consumer returns surplus leases after 20 ms, and a return takes one commit.
    private static readonly int[] PausesMs = [25, 75, 200];

    /// <returns>For each record, the last call that had it and its index there.</returns>
    public static async Task<(SettleCall Call, int Index)[]> RunAsync(
        LeasedRecord[] records, Func<SettleCall, Task> send, TimeProvider time)
    {
        var results = new (SettleCall Call, int Index)[records.Length];
        var pending = Enumerable.Range(0, records.Length).ToArray();
        for (var attempt = 0; ; attempt++)
        {
            // Separate calls could be split over two commits.
            var call = new SettleCall(Array.ConvertAll(pending, at => records[at]), SettleVerb.Ack);
            await send(call);
            for (var i = 0; i < pending.Length; i++)
            {
                results[pending[i]] = (call, i);
            }

            if (!call.HasOutdated || attempt == PausesMs.Length)
            {
                return results;
            }

            pending = [.. pending.Where((_, i) => call.IsOutdated(i))];
            await Task.Delay(TimeSpan.FromMilliseconds(PausesMs[attempt]), time);
        }
    }
}
