using System.Globalization;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Records;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Redrives;
using RecordFingerprint = ClusterLog.Protocol.Batches.RecordFingerprint;

namespace ClusterLog.Client.Queues;

/// <summary>The records that dead letters are copies of, as work of the subscription whose letters they are. Thread safe.</summary>
internal sealed class LetterOriginals(ClusterAccess access, string subscription)
{
    /// <summary>Null for a group, which cannot get a record of its topics again without moving its offsets.</summary>
    public static LetterOriginals? Of(ClusterAccess access, string source) =>
        GroupLetters.GroupOf(source) is null ? new(access, source) : null;

    /// <summary>The partition that a letter's original is in.</summary>
    /// <exception cref="ClusterLogException">The letter does not say.</exception>
    public static TopicPartition PartitionOf(LeasedRecord letter) => new(
        letter.Record.GetHeader(LetterHeaders.Topic) ?? throw Unreadable(letter, LetterHeaders.Topic),
        (int)Read(letter, LetterHeaders.Partition));

    /// <summary>Has the originals come again. Returns the letters of those that are still there.</summary>
    /// <exception cref="ClusterLogException">A letter does not say where its original is, or the cluster cannot be reached.</exception>
    public async Task<IReadOnlyList<LeasedRecord>> RedeliverAsync(
        IReadOnlyList<LeasedRecord> letters, CancellationToken cancellationToken)
    {
        var call = await SettleAsync(letters, SettleVerb.Redeliver, cancellationToken).ConfigureAwait(false);
        return call.Errors.Any(static error => error != ErrorCode.None && !IsGone(error))
            ? throw (call.Errors.Any(static error => error == ErrorCode.None) ? DeadLetterQueue.AfterProgress(call.Failure!) : call.Failure!)
            : [.. letters.Where((_, i) => call.Errors[i] == ErrorCode.None)];
    }

    /// <summary>Has the originals that are parked hold back their keys no longer. Those that are not parked stay as they are.</summary>
    /// <exception cref="ClusterLogException">The cluster cannot be reached.</exception>
    public async Task DropAsync(IEnumerable<LeasedRecord> letters, CancellationToken cancellationToken)
    {
        var call = await SettleAsync([.. letters.Where(HasOriginal)], SettleVerb.Drop, cancellationToken).ConfigureAwait(false);

        // Where nothing was ever handed out nothing is parked, nor in a topic that is gone, nor by a broker that does not know the verb.
        if (call.Errors.Any(static error => error is not (ErrorCode.None or ErrorCode.InvalidArgument) && !IsGone(error)))
        {
            throw call.Failure!;
        }
    }

    private async Task<SettleCall> SettleAsync(
        IReadOnlyList<LeasedRecord> letters, SettleVerb verb, CancellationToken cancellationToken)
    {
        var sender = new SettleSender(access, subscription);
        await using var closing = sender.ConfigureAwait(false);
        var call = new SettleCall([.. letters.Select(ToOriginal)], verb)
        {
            Fingerprints = [.. letters.Select(static letter => FingerprintOf(letter.Record))],
        };
        await sender.SendAsync(call).WaitAsync(cancellationToken).ConfigureAwait(false);
        return call;
    }

    /// <summary>
    /// Whether the original is no longer this subscription's work. Its topic may have been created again, with other
    /// records or fewer partitions, or the subscription may have been created again on another topic.
    /// </summary>
    private static bool IsGone(ErrorCode error) =>
        error is ErrorCode.OffsetOutOfRange or ErrorCode.UnknownTopic or ErrorCode.UnknownPartition
            or ErrorCode.UnknownSubscription;

    private static long FingerprintOf(ConsumedRecord letter) => RecordFingerprint.OfOriginal(
        letter.Key,
        letter.Value,
        [.. letter.Headers.Select(static header => new Protocol.Batches.RecordHeader(header.Name, header.Value))]);

    private static bool HasOriginal(LeasedRecord letter) =>
        letter.Record.GetHeader(LetterHeaders.Topic) is not null
        && TryRead(letter, LetterHeaders.Partition, out _)
        && TryRead(letter, LetterHeaders.Offset, out _);

    private static LeasedRecord ToOriginal(LeasedRecord letter) =>
        new(new ConsumedRecord(PartitionOf(letter), new Offset(Read(letter, LetterHeaders.Offset)), default, null, null, []), 0, 0, 0);

    private static long Read(LeasedRecord letter, string header) =>
        TryRead(letter, header, out var value) ? value : throw Unreadable(letter, header);

    private static bool TryRead(LeasedRecord letter, string header, out long value) =>
        long.TryParse(letter.Record.GetHeader(header), NumberStyles.None, CultureInfo.InvariantCulture, out value);

    private static ClusterLogException Unreadable(LeasedRecord letter, string header) => new(
        ErrorCode.InvalidArgument,
        $"Offset {letter.Record.Offset} of {letter.Record.Partition} cannot be redriven: "
        + $"its dead-letter header '{header}' is missing or invalid.");
}
