using System.Text;
using ClusterLog.Client.Managing;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Queues;
using ClusterLog.Client.Records;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Redrives;

namespace ClusterLog.Client.Redrives;

/// <summary>Produces the copies of dead letters that their subscription will deliver. One call at a time.</summary>
internal sealed class LetterCopies(ClusterAccess access, string subscription, RedriveOptions redrive)
{
    /// <summary>An upper bound on what the encoding adds to a record, or to a header.</summary>
    private const int FramingBytesMax = 32;

    private readonly CopyHeaders _headers = new(access, subscription, redrive);

    // Null for a subscription, whose copies go to the topics of their originals.
    private readonly string? _groupQueue =
        GroupLetters.GroupOf(subscription) is { } group ? GroupLetters.QueueOf(group) : null;

    private IReadOnlyList<SubscriptionDescription>? _subscriptions;

    public CopySender Sender { get; } = new(access, subscription, redrive);

    /// <summary>Why the first requested copy that could not be made was left; null if there was none.</summary>
    public ClusterLogException? Refusal { get; private set; }

    /// <summary>False if copies only stand in for missing originals. Then a refused copy is no error.</summary>
    private bool AreRequested => redrive.Copies || redrive.IsMove || _groupQueue is not null;

    /// <summary>Copies the letters in their order.</summary>
    /// <exception cref="ClusterLogException">A letter does not say where it came from. Nothing was copied.</exception>
    public async Task<CopyBatch> ProduceAsync(IEnumerable<LeasedRecord> letters, CancellationToken cancellationToken)
    {
        var groups = letters.GroupBy(TopicOf).ToArray();
        var producers = (
            Plain: Sender.NewProducer(CompressionType.None),
            Compressing: Sender.NewProducer(CompressionType.Zstd));
        await using var closingPlain = producers.Plain.ConfigureAwait(false);
        await using var closingCompressing = producers.Compressing.ConfigureAwait(false);
        var batch = new CopyBatch();
        foreach (var topic in groups)
        {
            try
            {
                await CopyAsync(producers, topic.Key, [.. topic], batch, cancellationToken).ConfigureAwait(false);
            }
            catch (ClusterLogException error)
            {
                batch.Failure ??= error;
            }
        }

        return batch;
    }

    /// <summary>Whether a Kafka producer may have stored the original only because it compressed it.</summary>
    private bool IsLarge(ProducerRecord original, CopyTarget target)
    {
        var limit = redrive.Destination is null ? target.RecordBytesMax : long.MaxValue;
        var bytes = FramingBytesMax + (long)(original.Key?.Length ?? 0) + (original.Value?.Length ?? 0)
            + (original.Headers ?? []).Sum(static header =>
                (long)FramingBytesMax + Encoding.UTF8.GetByteCount(header.Name) + (header.Value?.Length ?? 0));
        return bytes > Math.Min(limit, ProtocolLimits.RecordBytesMax);
    }

    private string? TopicOf(LeasedRecord letter) => redrive.IsMove
        ? redrive.Destination ?? letter.Record.GetHeader(LetterHeaders.Subscription)
        : _groupQueue ?? LetterOriginals.PartitionOf(letter).Topic;

    private async Task CopyAsync(
        (Producer Plain, Producer Compressing) producers,
        string? topic,
        LeasedRecord[] letters,
        CopyBatch batch,
        CancellationToken cancellationToken)
    {
        if (await FindTargetAsync(topic, cancellationToken).ConfigureAwait(false) is not { } target)
        {
            batch.Gone += letters.Length;
            Refusal ??= !redrive.IsMove ? null
                : topic is null
                    ? Refuse(letters[0], ErrorCode.InvalidArgument, StoredRedrive.NoSourceFailure, lacksSource: true)
                : Refuse(letters[0], ErrorCode.UnknownSubscription, $"queue '{topic}' does not exist.");
            return;
        }

        var room = target.CountRoom(letters);
        batch.Postponed.AddRange(letters[room..]);
        List<(LeasedRecord Letter, Task<ClusterLogException?> Sent)> copies = [];
        foreach (var letter in letters[..room])
        {
            var original = ToCopy(letter, target);
            var edited = Edit(original);
            var copy = await _headers.AddAsync(letter.Record, edited, cancellationToken).ConfigureAwait(false);
            if (!target.Accepts(copy))
            {
                batch.Gone++;
                Refusal ??= redrive.IsMove ? Refuse(letter, ErrorCode.InvalidArgument, "a filter excludes it.") : null;
                continue;
            }

            // The broker counts a copy's compressed size only if it is alone in its batch.
            var isLarge = IsLarge(original, target);
            if (isLarge)
            {
                await Task.WhenAll(copies.Select(static one => one.Sent)).ConfigureAwait(false);
            }

            var producer = isLarge ? producers.Compressing : producers.Plain;
            copies.Add((letter, Sender.TrySendAsync(producer, letter, copy, cancellationToken)));
            if (isLarge || copy.MessageId is not null)
            {
                // A topic that still remembers the id does not store the copy. That has to be known before the next.
                await copies[^1].Sent.ConfigureAwait(false);
            }
        }

        await Task.WhenAll(copies.Select(static one => one.Sent)).ConfigureAwait(false);
        foreach (var (letter, sent) in copies)
        {
            Account(letter, await sent.ConfigureAwait(false), batch);
        }
    }

    private async Task<CopyTarget?> FindTargetAsync(string? topic, CancellationToken cancellationToken)
    {
        var reader = GroupLetters.SubscriptionOf(subscription);
        var target = string.IsNullOrEmpty(topic) ? null : await CopyTarget
            .FindAsync(access, redrive.IsMove ? topic : reader, topic, cancellationToken).ConfigureAwait(false);
        if (target is null || AreRequested)
        {
            return target;
        }

        // Every reader of a topic gets a copy, so one that nobody asked for goes only into a queue of its own.
        if (!target.DeletesAcked)
        {
            return null;
        }

        _subscriptions ??= await SubscriptionCollector.ListAsync(access, cancellationToken).ConfigureAwait(false);
        var isShared = _subscriptions.Any(one => one.Name != subscription && CopyTarget.Reads(one, target.Topic));
        return isShared ? null : target;
    }

    private ProducerRecord ToCopy(LeasedRecord letter, CopyTarget target)
    {
        var record = letter.Record;
        var partition = redrive.IsMove || _groupQueue is not null
            ? int.MaxValue
            : LetterOriginals.PartitionOf(letter).Partition;

        // Only a leased letter is safe from concurrent redrives. Others need the id that identifies their letter.
        var id = redrive.IsMove || letter.Deliveries == 0 ? null : record.GetHeader(LetterHeaders.MessageId);
        return new ProducerRecord(target.Topic, record.Value)
        {
            Key = record.Key,
            Partition = target.PartitionFor(record.Key, partition),
            Delivery = record.Delivery.OfCopy(),
            MessageId = RedriveMessageId.Hide(id),
            Headers = [.. LetterHeaders.OfOriginal(record)],
        };
    }

    private ProducerRecord Edit(ProducerRecord original)
    {
        var edited = redrive.EditCopy?.Invoke(original) ?? original;

        // Another key can belong to another partition.
        var isSameKey = edited.Key.GetValueOrDefault().Span.SequenceEqual(original.Key.GetValueOrDefault().Span);
        return isSameKey ? edited : edited with { Partition = null };
    }

    private void Account(LeasedRecord letter, ClusterLogException? error, CopyBatch batch)
    {
        switch (error?.Code)
        {
            case null:
                batch.Copied.Add(letter);
                break;
            case ErrorCode.AccessDenied when !AreRequested:
            case ErrorCode.InvalidArgument or ErrorCode.InvalidBatch or ErrorCode.KeyRequired:
            case ErrorCode.RecordTooLarge or ErrorCode.FrameTooLarge or ErrorCode.SchemaViolation:
                batch.Gone++;
                Refusal ??= AreRequested ? Refuse(letter, error.Code, error.Message) : null;
                break;
            default:
                batch.Failure ??= error;
                break;
        }
    }

    private static ClusterLogException Refuse(
        LeasedRecord letter, ErrorCode code, string reason, bool lacksSource = false) => new(
        code,
        $"The dead letter at offset {letter.Record.Offset} of {letter.Record.Partition} was kept, "
        + $"because it cannot be redriven as a copy: {reason}")
        {
            LacksSource = lacksSource,
        };
}
