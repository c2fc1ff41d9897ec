using ClusterLog.Client.Queues;
using ClusterLog.Protocol;

namespace ClusterLog.Client.FrontEnds;

/// <summary>How a front end receives and settles a queue's records.</summary>
internal static class QueueCalls
{
    /// <summary>
    /// How long a response waits for the polls at other leaders to end. Its leases are running meanwhile.
    /// </summary>
    private static readonly TimeSpan CloseWaitMax = TimeSpan.FromMilliseconds(100);

    /// <summary>Opens a receiver for a consumer that holds its records. The caller disposes it.</summary>
    public static Receiver OpenReceiver(this ClusterLogClient client, string subscription, ReceiverOptions options) =>
        new(client.Access, subscription, options);

    /// <summary>
    /// Serves one stateless request, as <see cref="Receiver.ReceiveAsync"/> in <see cref="ReceiveMode.Request"/>. The
    /// records are settled with <see cref="SettleAsync"/>, through any client.
    /// </summary>
    public static async Task<List<ReceivedRecord>> ReceiveOnceAsync(
        this ClusterLogClient client,
        string subscription,
        ReceiverOptions options,
        int credit,
        TimeSpan wait,
        CancellationToken cancellationToken)
    {
        var time = client.Access.Time;
        var receiver = client.OpenReceiver(subscription, options with { Mode = ReceiveMode.Request });
        try
        {
            var taken = await receiver.TakeAsync(credit, wait, cancellationToken).ConfigureAwait(false);
            LeasedRecord[] records = [.. taken.Select(static lease => lease.Record)];
            if (cancellationToken.IsCancellationRequested)
            {
                receiver.Settle(records, SettleVerb.Return);
                throw new OperationCanceledException(cancellationToken);
            }

            receiver.Leases.Remove(records);
            var (now, timestamp) = (time.GetUtcNow(), time.GetTimestamp());
            return [.. taken.Select(lease => new ReceivedRecord(
                lease.Record, lease.IsZero ? now : now + time.GetElapsedTime(timestamp, lease.EndsAt)))];
        }
        finally
        {
            await receiver.CloseAsync(CloseWaitMax).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Settles records that no receiver holds, in as few requests as possible. Afterwards each call has its results.
    /// </summary>
    public static async Task SettleAsync(this ClusterLogClient client, string subscription, List<SettleCall> calls)
    {
        var sender = new SettleSender(client.Access, subscription);
        calls.ForEach(call => sender.SendAsync(call));

        // Its disposal waits for the answers.
        await sender.DisposeAsync().ConfigureAwait(false);
    }
}
