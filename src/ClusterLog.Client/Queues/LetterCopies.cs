using ClusterLog.Protocol;

namespace ClusterLog.Client.Queues;

/// <summary>Produces the records of dead letters anew, to the topics that they came from. Thread safe.</summary>
internal sealed class LetterCopies(ClusterAccess access)
{
    /// <summary>Does so in their order, and returns the letters of those whose topics are still there.</summary>
    /// <exception cref="ClusterLogException">A letter does not say where it came from, or a record was not delivered.</exception>
    public async Task<IReadOnlyList<LeasedRecord>> ProduceAsync(IEnumerable<LeasedRecord> letters, CancellationToken cancellationToken)
    {
        var producer = new Producer(access, new ProducerOptions { Linger = TimeSpan.Zero });
        await using var closing = producer.ConfigureAwait(false);
        List<LeasedRecord> copied = [];
        foreach (var topic in letters.GroupBy(static letter => LetterOriginals.PartitionOf(letter).Topic))
        {
            if (await CountPartitionsAsync(topic.Key, cancellationToken).ConfigureAwait(false) is > 0 and var partitions)
            {
                await SendAsync(producer, topic.Select(letter => ToCopy(letter, partitions)), cancellationToken).ConfigureAwait(false);
                copied.AddRange(topic);
            }
        }

        return copied;
    }

    private async Task<int> CountPartitionsAsync(string topic, CancellationToken cancellationToken)
    {
        try
        {
            return (await access.Metadata.GetTopicAsync(topic, cancellationToken).ConfigureAwait(false)).Partitions.Count;
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.UnknownTopic)
        {
            return 0;
        }
    }

    private static async Task SendAsync(Producer producer, IEnumerable<ProducerRecord> copies, CancellationToken cancellationToken)
    {
        List<Task> sent = [];
        foreach (var copy in copies)
        {
            // A topic that still remembers the id would not store the copy. That has to be known before the next one goes.
            if (copy.MessageId is null || (await producer.ProduceAsync(copy, cancellationToken).ConfigureAwait(false)).IsDuplicate)
            {
                sent.Add(producer.ProduceAsync(copy with { MessageId = null }, cancellationToken));
            }
        }

        await Task.WhenAll(sent).ConfigureAwait(false);
    }

    private static ProducerRecord ToCopy(LeasedRecord letter, int partitions)
    {
        var (from, record) = (LetterOriginals.PartitionOf(letter), letter.Record);
        return new ProducerRecord(from.Topic, record.Value)
        {
            Key = record.Key,

            // The topic may have been made anew, with fewer.
            Partition = from.Partition < partitions ? from.Partition : null,
            Delivery = record.Delivery.OfCopy(),
            MessageId = record.GetHeader(LetterHeaders.MessageId),
            Headers = [.. record.Headers.Where(static header => !header.Name.StartsWith(LetterHeaders.Prefix, StringComparison.Ordinal))],
        };
    }
}
