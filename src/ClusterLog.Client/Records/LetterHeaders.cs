namespace ClusterLog.Client.Records;

/// <summary>Headers that a dead letter has besides those of its original: text all of them.</summary>
internal static class LetterHeaders
{
    /// <summary>What their names begin with.</summary>
    public const string Prefix = "clusterlog.failed.";

    public const string Reason = Prefix + "reason";
    public const string Topic = Prefix + "topic";
    public const string Partition = Prefix + "partition";
    public const string Offset = Prefix + "offset";
    public const string Attempts = Prefix + "attempts";
    public const string Subscription = Prefix + "subscription";
    public const string Id = Prefix + "id";
    public const string MessageId = Prefix + "message.id";
    public const string TopicId = Prefix + "topic.id";
    public const string Timestamp = Prefix + "timestamp";
    public const string Exception = Prefix + "exception";

    /// <summary>Present if the value is only these bytes of the record's.</summary>
    public const string Range = Prefix + "range";

    /// <summary>Present if the value is not the record's: <c>batch</c> for a record batch that holds it, or <c>omitted</c>.</summary>
    public const string Content = Prefix + "content";

    /// <summary>The headers that a letter's record had before it failed.</summary>
    public static IEnumerable<RecordHeader> OfOriginal(ConsumedRecord letter) =>
        letter.Headers.Where(static header => !header.Name.StartsWith(Prefix, StringComparison.Ordinal));

    /// <summary>Whether these are the headers of a dead letter. Its record was accepted once, so the producer does not check it again.</summary>
    public static bool AreOfLetter(IReadOnlyList<RecordHeader>? headers) =>
        headers is not null && headers.Any(static header => header.Name == Topic) && headers.Any(static header => header.Name == Offset);
}
