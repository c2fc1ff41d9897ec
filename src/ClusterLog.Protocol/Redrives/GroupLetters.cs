using System.Text;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Protocol.Redrives;

/// <summary>
/// The names behind a consumer group's dead letters. Members write the letters to <c>GROUP.dead</c>. A redrive moves
/// them to the queue <c>GROUP._redriven</c>, which only the members read. Wherever a source of dead letters is named,
/// <c>group:GROUP</c> is the group, and any other name is a subscription.
/// </summary>
internal static class GroupLetters
{
    /// <summary>Names the group that failed. Clients before release 0.5.0 do not write it.</summary>
    public const string GroupHeader = HeaderPrefix + "group";

    public const string QueueSuffix = "._redriven";

    /// <summary>The read-only topic setting that tells a group's queue from a user's topic of the same name.</summary>
    public const string QueueSetting = "holds.redriven";

    private const string SourcePrefix = "group:";
    private const string HeaderPrefix = "clusterlog.failed.";

    public static string SourceOf(string group) => SourcePrefix + group;

    /// <summary>Null if the source is a subscription.</summary>
    public static string? GroupOf(string source) =>
        source.StartsWith(SourcePrefix, StringComparison.Ordinal) ? source[SourcePrefix.Length..] : null;

    public static string TopicOf(string group) => group + RedriveSubscription.TopicSuffix;

    /// <summary>The group whose letters a topic would hold; null if it has another name.</summary>
    public static string? GroupOfTopic(string topic) => RemoveSuffix(topic, RedriveSubscription.TopicSuffix);

    public static string QueueOf(string group) => group + QueueSuffix;

    /// <summary>
    /// Whether a subscription tracks which letters of a group are left. A purge creates it without the queue.
    /// </summary>
    public static bool IsTracker(string subscription) =>
        subscription.EndsWith(QueueSuffix + RedriveSubscription.Suffix, StringComparison.Ordinal);

    /// <summary>The subscription that delivers a source's redriven records, and owns its jobs.</summary>
    public static string SubscriptionOf(string source) => GroupOf(source) is { } group ? QueueOf(group) : source;

    /// <summary>The source of a job that a subscription owns. A user's subscription can have any name.</summary>
    public static string SourceOfJob(string subscription, StoredRedrive job) =>
        job.IsOfGroup && RemoveSuffix(subscription, QueueSuffix) is { } group ? SourceOf(group) : subscription;

    /// <summary>Whether a record in a group's dead-letter topic is a letter of that group.</summary>
    /// <remarks>
    /// A subscription of the same name shares the topic. A record that has failed before also keeps some headers of
    /// that failure. But each writer appends its own headers, so those after <c>attempts</c> tell who wrote last.
    /// </remarks>
    public static bool IsLetterOf(string group, RecordHeader[] headers)
    {
        var attempts = Array.FindLastIndex(headers, static header => header.Key == HeaderPrefix + "attempts");
        if (attempts < 0)
        {
            return false;
        }

        foreach (var header in headers.AsSpan(attempts))
        {
            var isOfBroker = header.Key is HeaderPrefix + "failures" or HeaderPrefix + "subscription";
            var isOfOtherGroup = header.Key == GroupHeader
                && Encoding.UTF8.GetString(header.Value.GetValueOrDefault().Span) != group;
            if (isOfBroker || isOfOtherGroup)
            {
                return false;
            }
        }

        return true;
    }

    private static string? RemoveSuffix(string name, string suffix) =>
        name.Length > suffix.Length && name.EndsWith(suffix, StringComparison.Ordinal) ? name[..^suffix.Length] : null;
}
