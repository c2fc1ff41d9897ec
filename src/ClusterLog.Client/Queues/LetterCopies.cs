using ClusterLog.Protocol;

namespace ClusterLog.Client.Queues;

/// <summary>Produces the records of dead letters anew, to the topics that they came from. One call at a time.</summary>
internal sealed class LetterCopies(ClusterAccess access, string subscription, RedriveOptions redrive)
{
    /// <summary>Why the first letter that could not be copied was left; null if there was none.</summary>
    public ClusterLogException? Refusal { get; private set; }

    /// <summary>Whether any copy was stored.</summary>
    public bool HasCopied { get; private set; }

    /// <summary>
    /// Does so in their order, and returns the letters that were copied: not refused ones, nor those of topics that are
    /// deleted or that the subscription no longer reads.
    /// </summary>
    /// <exception cref="ClusterLogException">A letter does not say where it came from, or a record was not delivered.</exception>
    public async Task<IReadOnlyList<LeasedRecord>> ProduceAsync(IEnumerable<LeasedRecord> letters, CancellationToken cancellationToken)
    {
        // The size limit is the broker's to enforce.
        var options = new ProducerOptions { Linger = TimeSpan.Zero, AllowDuplicateHeaders = true };
        options.RecordBytesMax = (int)options.BufferBytesMax;
        var producer = new Producer(access, options);
        await using var closing = producer.ConfigureAwait(false);
        List<LeasedRecord> copied = [];
        var subscribed = await new SubscriptionLookup(access).FindTopicsAsync(subscription, cancellationToken)
            .ConfigureAwait(false);
        var byTopic = letters.GroupBy(static letter => LetterOriginals.PartitionOf(letter).Topic);
        foreach (var topic in byTopic.Where(topic => subscribed.Contains(topic.Key)))
        {
            if (await CountPartitionsAsync(topic.Key, cancellationToken).ConfigureAwait(false) is > 0 and var partitions)
            {
                copied.AddRange(await SendAsync(producer, [.. topic], partitions, cancellationToken).ConfigureAwait(false));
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

    private async Task<IEnumerable<LeasedRecord>> SendAsync(
        Producer producer, LeasedRecord[] letters, int partitions, CancellationToken cancellationToken)
    {
        List<Task<ClusterLogException?>> sent = [];
        foreach (var letter in letters)
        {
            var copy = ToCopy(letter, partitions);
            copy = redrive.EditCopy?.Invoke(copy) ?? copy;
            sent.Add(TrySendAsync(producer, letter.Record, copy, cancellationToken));
            if (copy.MessageId is not null)
            {
                // A topic that still remembers the id would not store the copy. That has to be known before the next one goes.
                await sent[^1].ConfigureAwait(false);
            }
        }

        var refusals = await Task.WhenAll(sent).ConfigureAwait(false);
        Refusal ??= Array.Find(refusals, static refusal => refusal is not null);
        return letters.Where((_, i) => refusals[i] is null);
    }

    /// <returns>Why this letter cannot be copied; null once it is.</returns>
    private async Task<ClusterLogException?> TrySendAsync(
        Producer producer, ConsumedRecord letter, ProducerRecord copy, CancellationToken cancellationToken)
    {
        if (letter.GetHeader(LetterHeaders.Content) is not null)
        {
            return Refuse(ErrorCode.InvalidArgument, "it holds no copy of its record.");
        }

        try
        {
            var report = await producer.ProduceAsync(copy, cancellationToken).ConfigureAwait(false);
            if (report.IsDuplicate)
            {
                report = await producer.ProduceAsync(copy with { MessageId = null }, cancellationToken).ConfigureAwait(false);
            }

            HasCopied = true;
            redrive.OnCopied?.Invoke(report);
            return null;
        }
        catch (ClusterLogException error) when (
            error.Code is ErrorCode.RecordTooLarge or ErrorCode.FrameTooLarge or ErrorCode.KeyRequired or ErrorCode.InvalidBatch)
        {
            return Refuse(error.Code, error.Message);
        }

        ClusterLogException Refuse(ErrorCode code, string reason) =>
            new(code, $"The letter at offset {letter.Offset} of {letter.Partition} cannot be redriven as a copy, and stays: {reason}");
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
            Headers = [.. LetterHeaders.OfOriginal(record)],
        };
    }
}
