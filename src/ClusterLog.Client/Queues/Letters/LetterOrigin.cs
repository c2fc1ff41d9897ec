using System.Globalization;
using ClusterLog.Client.Records;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Redrives;

namespace ClusterLog.Client.Queues;

/// <summary>Reads from the headers of a dead letter which record failed, and for whom.</summary>
internal static class LetterOrigin
{
    private static readonly string[] Names =
    [
        LetterHeaders.Topic, LetterHeaders.TopicId, LetterHeaders.Partition, LetterHeaders.Offset,
        LetterHeaders.MessageId, LetterHeaders.Timestamp,
    ];

    /// <summary>Whether a record is a letter of a source, which is named as in <see cref="GroupLetters"/>.</summary>
    public static bool IsOf(string source, ConsumedRecord letter)
    {
        if (GroupLetters.GroupOf(source) is not { } group)
        {
            return letter.GetHeader(LetterHeaders.Subscription) == source;
        }

        var headers = letter.Headers
            .Select(static header => new Protocol.Batches.RecordHeader(header.Name, header.Value));
        return letter.Topic == GroupLetters.TopicOf(group) && GroupLetters.IsLetterOf(group, [.. headers]);
    }

    /// <summary>
    /// The headers that name the original. A group's letter from before release 0.5.0 lacks the original's timestamp,
    /// and gives its own.
    /// </summary>
    public static IEnumerable<RecordHeader> HeadersOf(ConsumedRecord letter)
    {
        var headers = letter.Headers.Where(static header => Names.Contains(header.Name));
        return letter.GetHeader(LetterHeaders.Timestamp) is null ? headers.Append(TimestampOf(letter)) : headers;
    }

    public static RecordHeader TimestampOf(ConsumedRecord record) => RecordHeader.Text(
        LetterHeaders.Timestamp, record.Timestamp.ToUnixTimeMilliseconds().ToString(CultureInfo.InvariantCulture));

    /// <summary>
    /// The letter's content with its original's position and ids; null if the headers give no position.
    /// </summary>
    public static ConsumedRecord? Restore(ConsumedRecord letter)
    {
        if (letter.GetHeader(LetterHeaders.Topic) is not { } topic
            || Read(letter, LetterHeaders.Partition, 0, int.MaxValue) is not { } partition
            || Read(letter, LetterHeaders.Offset, 0, long.MaxValue) is not { } offset)
        {
            return null;
        }

        var timestamp = Read(
            letter,
            LetterHeaders.Timestamp,
            DateTimeOffset.MinValue.ToUnixTimeMilliseconds(),
            DateTimeOffset.MaxValue.ToUnixTimeMilliseconds());
        return letter with
        {
            Partition = new TopicPartition(topic, (int)partition),
            Offset = new Offset(offset),
            Timestamp = timestamp is { } known ? DateTimeOffset.FromUnixTimeMilliseconds(known) : letter.Timestamp,
            TopicId = Guid.TryParse(letter.GetHeader(LetterHeaders.TopicId), out var topicId) ? topicId : Guid.Empty,
            MessageId = letter.GetHeader(LetterHeaders.MessageId),
            Headers = [.. LetterHeaders.OfOriginal(letter)],
        };
    }

    /// <summary>Why a letter cannot stand in for its record; null if it can.</summary>
    public static string? FindDefect(string source, ConsumedRecord letter)
    {
        if (letter.GetHeader(LetterHeaders.Content) is not null)
        {
            return "it contains no copy of the original record.";
        }

        if (GroupLetters.GroupOf(source) is null)
        {
            return null;
        }

        if (letter.GetHeader(LetterHeaders.Range) is not null)
        {
            return "it contains only a part of the original record.";
        }

        return Restore(letter) is null ? "its headers do not give the original's position." : null;
    }

    private static long? Read(ConsumedRecord letter, string header, long min, long max)
    {
        var isNumber = long.TryParse(
            letter.GetHeader(header), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var value);
        return isNumber && value >= min && value <= max ? value : null;
    }
}
