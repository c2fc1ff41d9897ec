using System.Text;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Services.Producing;

/// <summary>Authorizes what a validated batch refers to: its producer id and its reply topics.</summary>
internal static class BatchAccess
{
    private static readonly byte[] ReplyHeader = Encoding.UTF8.GetBytes(ReplyNames.TopicHeader);

    public static BrokerException? Refuse(Authorizer access, PartitionInfo partition, ReadOnlyMemory<byte> batch, in RecordBatchHeader header)
    {
        if (access.Mode == AuthorizationMode.Off)
        {
            return null;
        }

        if (ProducerOwnership.IsReserved(header.ProducerId))
        {
            return access.Deny($"topic:{partition.Topic}", $"does not own producer id {header.ProducerId}");
        }

        // A Kafka batch with a reply header is transcoded.
        if (header.Attributes.IsKafka)
        {
            return null;
        }

        return header.IsCompressed || batch.Span.IndexOf(ReplyHeader) >= 0 ? RefuseReplyTopics(access, batch) : null;
    }

    // A worker writes the reply with its own rights, so a requester could otherwise direct it to any topic that the worker may write.
    private static BrokerException? RefuseReplyTopics(Authorizer access, ReadOnlyMemory<byte> batch)
    {
        using var memory = new RecordMemory();
        var isOpen = RecordBatchReader.TryOpen(batch, memory, out var reader).IsValid;
        while (isOpen && reader.TryRead(out var record))
        {
            foreach (var header in record.Headers)
            {
                if (header.Key == ReplyNames.TopicHeader && Encoding.UTF8.GetString(header.Value.GetValueOrDefault().Span) is var topic
                    && !(topic == ReplyNames.SharedTopic && access.Allows(AclResourceType.Topic, topic, AclOperation.Read))
                    && access.Refuse(AclResourceType.Topic, topic, AclOperation.Write) is { } refusal)
                {
                    return refusal;
                }
            }
        }

        return null;
    }
}
