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

    public static string DeadLetters(string queue) => Of("dead-letters/view", queue);

    public static string DeadLetter(string queue, string topic, int partition, long offset) =>
        $"{Of("dead-letters/letter", queue)}&topic={Uri.EscapeDataString(topic)}&record={partition}-{offset}";

    /// <exception cref="FormatException">The <c>name</c> parameter is missing.</exception>
    public static string RequireName(string? name) => name is { Length: > 0 } ? name : throw new FormatException("The address has no name.");

    /// <summary>Reads the <c>record</c> parameter.</summary>
    /// <exception cref="FormatException">It is malformed.</exception>
    public static (int Partition, long Offset) ParseRecord(string? text) =>
        text?.Split('-') is [var first, var second] && int.TryParse(first, out var partition) && long.TryParse(second, out var offset)
            ? (partition, offset)
            : throw new FormatException("A record's partition and offset must be whole numbers, 0 or more.");

    private static string Of(string path, string name) => $"/{path}?name={Uri.EscapeDataString(name)}";
}
