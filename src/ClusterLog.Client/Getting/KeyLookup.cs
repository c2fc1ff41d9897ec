using System.Buffers;
using ClusterLog.Client.Consuming;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Getting;

/// <summary>Asks the leader of a key's partition for the latest record of the key. Thread safe.</summary>
internal sealed class KeyLookup
{
    private readonly ClusterAccess _access;

    public KeyLookup(ClusterAccess access)
    {
        _access = access;
    }

    /// <summary>Asks until there is an answer; null when the key has no record, or is deleted.</summary>
    public Task<ConsumedRecord?> GetAsync(string topic, ReadOnlyMemory<byte> key, CancellationToken cancellationToken) =>
        _access.RetryAsync(token => GetOnceAsync(topic, key, token), cancellationToken);

    private async Task<ConsumedRecord?> GetOnceAsync(
        string topic, ReadOnlyMemory<byte> key, CancellationToken cancellationToken)
    {
        var found = await _access.Metadata.GetTopicAsync(topic, cancellationToken).ConfigureAwait(false);
        var id = new TopicPartition(topic, KeyHash.PartitionOf(key.Span, found.Partitions.Count));
        try
        {
            var response = await _access.CallLeaderAsync<GetRequest, GetResponse>(
                _access.Metadata.Current,
                id,
                new GetRequest(topic, id.Partition, new ReadOnlySequence<byte>(key), _access.BrokerTimeoutMs) { TopicId = found.TopicId },
                cancellationToken).ConfigureAwait(false);
            if (response.Offset == GetResponse.None)
            {
                return null;
            }

            return Decode(new(topic, response.Partition ?? id.Partition), response) with { TopicId = found.TopicId };
        }
        catch (ClusterLogException error) when (error.IsTransient)
        {
            await _access.Metadata.RefreshAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
            throw;
        }
    }

    private static ConsumedRecord Decode(TopicPartition id, GetResponse response)
    {
        var decoder = new BatchDecoder();
        var cursor = new PartitionCursor(id, StartPosition.AtOffset(response.Offset), response.Offset + 1);
        var batch = new FetchedBatch(cursor, response.Batch.ToArray(), response.Offset, response.Offset + 1);
        return decoder.Decode(batch) == 1
            ? decoder.Records[0]
            : throw new ClusterLogException(
                ErrorCode.InvalidBatch,
                $"The batch of {id} in the broker's response does not contain offset {response.Offset}.");
    }
}
