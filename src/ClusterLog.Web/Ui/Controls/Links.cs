using ClusterLog.Protocol.Redrives;

namespace ClusterLog.Web.Ui.Controls;

/// <summary>Addresses of detail pages. Names go in the query, where slashes and dots have no special meaning.</summary>
internal static class Links
{
    public static string Topic(string name) => Of("topics/view", name);

    public static string Record(string topic, int partition, long offset) => $"{Topic(topic)}&record={partition}-{offset}";

    public static string Subject(string name, int? version = null) =>
        Of("schemas/view", name) + (version is null ? "" : $"&version={version}");

    public static string Group(string name) => Of("groups/view", name);

    public static string Queue(string name) => Of("queues/view", name);

    public static string Link(string name) => Of("links/view", name);

    public static string Mirror(string link, string topic) => $"{Link(link)}&topic={Uri.EscapeDataString(topic)}";

    public static string Timeline(string queue, string topic, int partition, long offset) =>
        $"{Of("queues/record", queue)}&topic={Uri.EscapeDataString(topic)}&record={partition}-{offset}";

    public static string DeadLetters(string source) => OfLetters("dead-letters/view", source);

    public static string DeadLetter(string source, string topic, int partition, long offset) =>
        $"{OfLetters("dead-letters/letter", source)}&topic={Uri.EscapeDataString(topic)}&record={partition}-{offset}";

    /// <exception cref="FormatException">The <c>name</c> parameter is missing.</exception>
    public static string RequireName(string? name) => name is { Length: > 0 } ? name : throw new FormatException("The address has no name.");

    /// <summary>The source of dead letters that the <c>name</c> or the <c>group</c> parameter gives.</summary>
    public static string SourceOf(string? name, string? group) =>
        group is { Length: > 0 } ? GroupLetters.SourceOf(group) : name ?? "";

    /// <summary>Reads the <c>record</c> parameter.</summary>
    /// <exception cref="FormatException">It is malformed.</exception>
    public static (int Partition, long Offset) ParseRecord(string? text) =>
        text?.Split('-') is [var first, var second] && int.TryParse(first, out var partition) && long.TryParse(second, out var offset)
            ? (partition, offset)
            : throw new FormatException("A record's partition and offset must be whole numbers, 0 or more.");

    private static string OfLetters(string path, string source) =>
        GroupLetters.GroupOf(source) is { } group ? $"/{path}?group={Uri.EscapeDataString(group)}" : Of(path, source);

    private static string Of(string path, string name) => $"/{path}?name={Uri.EscapeDataString(name)}";
}
