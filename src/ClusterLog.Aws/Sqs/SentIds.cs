using ClusterLog.Aws.Messages;
using ClusterLog.Client;
using ClusterLog.Client.FrontEnds;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Aws.Sqs;

/// <summary>
/// Finds the original's MessageId for a duplicate in a FIFO queue. The stored message has it, but may be deleted, and
/// a sender need not have the right to read it. So each broker also remembers its latest sends. Thread safe.
/// </summary>
internal sealed class SentIds
{
    private const string Subject = "sqs.sent";

    /// <summary>Beyond this, the oldest is forgotten.</summary>
    private const int CountMax = 1 << 16;

    private readonly Lock _gate = new();
    private readonly Dictionary<Position, Guid> _ids = [];
    private readonly Queue<Position> _order = [];

    public SentIds(ILocalBroker broker) => broker.Peers.Serve<Position, string?>(Subject, Find);

    /// <summary>The id with which to answer a send: its own, unless it is a duplicate of a known message.</summary>
    public async Task<string> ResolveAsync(AwsCall call, DeliveryReport stored, Guid own)
    {
        var topicId = call.Broker.FindTopic(stored.Partition.Topic)?.Id ?? Guid.Empty;
        var position = new Position(topicId, stored.Partition.Partition, stored.Offset.Value);
        if (!stored.IsDuplicate)
        {
            Add(position, own);
            return own.ToString();
        }

        if ((Find(position) ?? await ReadAsync(call, stored, topicId)) is { } original)
        {
            return original;
        }

        var answers = await call.Broker.Peers.AskAllAsync<string>(Subject, position, call.Aborted);
        return Array.Find(answers, static id => id is not null) ?? own.ToString();
    }

    private static async Task<string?> ReadAsync(AwsCall call, DeliveryReport stored, Guid topicId)
    {
        if (!call.Broker.Allows(call.Lease.Caller, AclResourceType.Topic, stored.Partition.Topic, AclOperation.Read))
        {
            return null;
        }

        try
        {
            var found = await PartitionPage.ReadOneAsync(
                call.Lease.Client, stored.Partition, topicId, stored.Offset, call.Aborted);
            if (found is not { } record)
            {
                return null;
            }

            var lineage = await call.Broker.GetLineageAsync(record.Topic, call.Aborted);
            return QueueMessage.Header(record, QueueMessage.IdHeader) ?? MessageView.IdOf(record, lineage);
        }
        catch (ClusterLogException)
        {
            // The message is stored, so the send must succeed.
            return null;
        }
    }

    private void Add(Position position, Guid id)
    {
        lock (_gate)
        {
            if (_order.Count == CountMax)
            {
                _ids.Remove(_order.Dequeue());
            }

            _order.Enqueue(position);
            _ids[position] = id;
        }
    }

    private string? Find(Position position)
    {
        lock (_gate)
        {
            return _ids.TryGetValue(position, out var id) ? id.ToString() : null;
        }
    }

    private readonly record struct Position(Guid Topic, int Partition, long Offset);
}
