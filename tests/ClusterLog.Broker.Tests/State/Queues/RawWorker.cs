using ClusterLog.Broker.Tests.Native;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Tests.State.Queues;

/// <summary>What a worker of a subscription asks for, over a raw connection.</summary>
internal static class RawWorker
{
    /// <summary>Creates a subscription to all records of a topic, with these settings.</summary>
    public static Task SubscribeAsync(this RawClient client, string name, string topic, params (string Name, string Value)[] settings) =>
        client.AskAsync<CreateSubscriptionRequest, CreateSubscriptionResponse>(new(
            name, topic, [], [.. settings.Select(static setting => KeyValuePair.Create(setting.Name, setting.Value))], 0));

    public static ReceiveRequest Receive(
        string subscription, string topic, int records = 1, int waitMs = 0, int leaseMs = -1, int bytes = 1 << 20, params int[] partitions) =>
        new(subscription, [new TopicPartitions(topic, partitions.Length > 0 ? partitions : [0])], leaseMs, waitMs, records, bytes);

    public static Task<ReceiveResponse> ReceiveAsync(this RawClient client, ReceiveRequest request) =>
        client.AskAsync<ReceiveRequest, ReceiveResponse>(request);

    /// <summary>The error of each item.</summary>
    public static async Task<IReadOnlyList<ErrorCode>> SettleAsync(
        this RawClient client, string subscription, string topic, params SettledItem[] items) =>
        (await client.AskAsync<SettleRequest, SettleResponse>(new(subscription, topic, 0, 0, items))).Errors;

    public static SettledItem Settled(this LeasedRecords lease, SettleVerb verb, int delayMs = 0, string reason = "") =>
        new(lease.Offset, lease.Count, lease.Token, verb, delayMs, reason);

    /// <summary>The values of the records that are leased by this answer.</summary>
    public static IEnumerable<string> Values(this ReceiveResponse received) => RawFrames.Records(received.Batches)
        .Where(record => received.Leases.Any(lease => record.Offset >= lease.Offset && record.Offset < lease.Offset + lease.Count))
        .Select(static record => record.Value);
}
