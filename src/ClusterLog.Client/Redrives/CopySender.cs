using System.Security.Cryptography;
using System.Text;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Queues;
using ClusterLog.Client.Records;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Redrives;

namespace ClusterLog.Client.Redrives;

/// <summary>Stores the copy of a dead letter, with a message id that makes a repeat a duplicate.</summary>
internal sealed class CopySender(ClusterAccess access, string subscription, RedriveOptions redrive)
{
    private const long NotFull = long.MinValue;

    // When a full queue first refused a copy after the last stored one. The producers' threads write it.
    private long _fullSince = NotFull;

    /// <summary>Whether any copy was stored.</summary>
    public bool HasCopied { get; private set; }

    public Producer NewProducer(CompressionType compression)
    {
        // The size limit is the broker's to enforce.
        var options = new ProducerOptions { Linger = TimeSpan.Zero, AllowDuplicateHeaders = true };
        (options.RecordBytesMax, options.Compression) = ((int)options.BufferBytesMax, compression);
        options.ReportsAtOnce = code => code == ErrorCode.QueueFull && HasWaitedForRoom();
        return new Producer(access, options);
    }

    /// <returns>Null once the copy is stored.</returns>
    public async Task<ClusterLogException?> TrySendAsync(
        Producer producer, LeasedRecord letter, ProducerRecord copy, CancellationToken cancellationToken)
    {
        if (LetterOrigin.FindDefect(subscription, letter.Record) is { } defect)
        {
            return new(ErrorCode.InvalidArgument, defect);
        }

        // Schema validation lets an unchanged copy back into its topic. Any other is a new record.
        var isChanged = redrive.EditCopy is not null
            || (redrive.Destination is { } queue && queue != letter.Record.GetHeader(LetterHeaders.Subscription));
        var prefix = isChanged ? RedriveMessageId.ChangedPrefix : RedriveMessageId.Prefix;
        var ownId = IdOf(letter.Record, copy, prefix);
        try
        {
            var report = await SendAsync(copy.MessageId ?? ownId).ConfigureAwait(false);
            if (report.IsDuplicate && copy.MessageId is not null)
            {
                // The duplicate may be the original, which will not be delivered again.
                report = await SendAsync(redrive.Copies ? null : ownId).ConfigureAwait(false);
            }

            if (report.IsDuplicate && letter.Deliveries == 1 && !redrive.IsMove)
            {
                // No interrupted run had this letter: it was redriven before, and made pending again on purpose.
                // The new id is never a duplicate, and still tells the broker that this is a copy.
                report = await SendAsync($"{prefix}{Guid.NewGuid():N}").ConfigureAwait(false);
            }

            HasCopied = true;
            RestartWait();
            redrive.OnCopied?.Invoke(report);
            return null;
        }
        catch (ClusterLogException error)
        {
            return error;
        }

        async Task<DeliveryReport> SendAsync(string? id)
        {
            try
            {
                return await producer.ProduceAsync(copy with { MessageId = id }, cancellationToken)
                    .ConfigureAwait(false);
            }
            catch (ClusterLogException error)
                when (error.Code == ErrorCode.SchemaViolation && !isChanged && !RedriveMessageId.IsOfUnchanged(id))
            {
                // Only its own id shows the broker that this is a copy.
                return await SendAsync(ownId).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Gives a full queue another request timeout to make room.</summary>
    public void RestartWait() => Volatile.Write(ref _fullSince, NotFull);

    /// <summary>
    /// The message id that makes a repeated copy of this letter a duplicate. The timestamp tells it from a record whose
    /// offset a recovery reused, and the value from an edited copy.
    /// </summary>
    private static string IdOf(ConsumedRecord letter, ProducerRecord copy, string prefix)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var place = $"{letter.TopicId}/{letter.Partition}/{letter.Offset}/{letter.Timestamp.ToUnixTimeMilliseconds()}";
        hash.AppendData(Encoding.UTF8.GetBytes(letter.GetHeader(LetterHeaders.Id) ?? place));
        hash.AppendData(copy.Value.GetValueOrDefault().Span);
        return prefix + Convert.ToHexString(hash.GetHashAndReset(), 0, 16).ToLowerInvariant();
    }

    /// <summary>Ends the wait at a limit that <see cref="CopyTarget.CountRoom"/> cannot see, such as an age.</summary>
    private bool HasWaitedForRoom()
    {
        var since = Interlocked.CompareExchange(ref _fullSince, access.Time.GetTimestamp(), NotFull);
        return since != NotFull && access.Time.GetElapsedTime(since) >= access.Options.RequestTimeout;
    }
}
