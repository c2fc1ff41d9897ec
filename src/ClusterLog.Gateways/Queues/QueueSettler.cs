using ClusterLog.Client;
using ClusterLog.Client.Queues;

namespace ClusterLog.Gateways.Queues;

/// <summary>Settles leases that no worker holds.</summary>
internal static class QueueSettler
{
    /// <summary>Sends the calls in batches. Afterwards each has its own <c>Failure</c> and <c>Lost</c>.</summary>
    public static async Task SettleAsync(ClusterLogClient client, string subscription, List<SettleCall> calls)
    {
        // Its disposal waits for the answers.
        await using var sender = new SettleSender(client.Access, subscription);
        calls.ForEach(one => sender.SendAsync(one));
    }
}
