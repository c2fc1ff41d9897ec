using System.Globalization;
using System.Text;
using ClusterLog.Cli.Terminal;
using ClusterLog.Client;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Output;

/// <summary>Topics for people.</summary>
internal static class TopicText
{
    /// <summary>What stands where nobody could be asked.</summary>
    public const string Unknown = "?";

    /// <summary>Settings of a topic or a subscription; values with spaces stand in quotes.</summary>
    public static string Settings(IEnumerable<KeyValuePair<string, string>> settings) => string.Join(", ", settings.Select(static setting =>
        setting.Value.Contains(' ', StringComparison.Ordinal) ? $"{setting.Key}=\"{setting.Value}\"" : $"{setting.Key}={setting.Value}")
        .Select(PrintableText.Escape));

    /// <summary>One topic and its partitions.</summary>
    public static string Describe(TopicDescription topic, Palette palette)
    {
        var text = new StringBuilder();
        var records = topic.Partitions.Sum(static partition => partition.Records ?? 0);
        text.Append(palette.Paint(Tone.Strong, topic.Name))
            .Append(": ").Append(HumanFormat.Count(topic.Partitions.Count, "partition"))
            .Append(", ").Append(HumanFormat.Count(topic.ReplicaCount, "replica"))
            .Append(", ").Append(HumanFormat.Count(records, "record")).Append('\n');
        if (MirrorLinkOf(topic) is { } link)
        {
            text.Append(palette.Paint(Tone.Warning, $"Read-only mirror of link {link}")).Append('\n');
        }

        if (DemotionOf(topic) is { } reason)
        {
            text.Append(palette.Paint(Tone.Warning, $"Read-only, because it was demoted: {reason}")).Append('\n');
        }

        if (topic.Config.Count > 0)
        {
            text.Append(Settings(topic.Config)).Append('\n');
        }

        if (topic.Id != Guid.Empty)
        {
            text.Append("Id: ").Append(topic.Id).Append('\n');
        }

        if (topic is { LocalBytes: { } local, TieredBytes: { } tiered })
        {
            text.Append("Size: ").Append(HumanFormat.Bytes(local)).Append(" local, ")
                .Append(HumanFormat.Bytes(tiered)).Append(" tiered\n");
        }

        text.Append('\n');
        var table = new TextTable(">PARTITION", "LEADER", ">TERM", "REPLICAS", ">EARLIEST", ">LATEST", ">RECORDS");
        foreach (var partition in topic.Partitions)
        {
            table.Add(
                Number(partition.Partition),
                Leader(partition.Leader?.Value),
                Number(partition.LeaderTerm),
                string.Join(',', partition.Replicas.Select(replica => replica.ToString())),
                Number(partition.EarliestOffset?.Value),
                Number(partition.LatestOffset?.Value),
                Number(partition.Records));
        }

        table.AppendTo(text, palette);
        return text.ToString();
    }

    /// <summary>All topics, one a line.</summary>
    public static string List(IReadOnlyList<TopicSummary> topics, Palette palette)
    {
        var text = new StringBuilder();
        string[] mirrorHeader = topics.Any(static topic => topic.MirrorLink is not null) ? ["MIRROR OF LINK"] : [];
        var table = new TextTable(["TOPIC", ">PARTITIONS", ">REPLICAS", ">LEADERLESS", .. mirrorHeader]);
        foreach (var topic in topics)
        {
            var tone = topic.LeaderlessPartitions == 0 ? Tone.Plain : Tone.Bad;
            table.Add(
            [
                topic.Name,
                Number(topic.PartitionCount),
                Number(topic.ReplicaCount),
                new Cell(Number(topic.LeaderlessPartitions), tone),
                .. mirrorHeader.Select(_ => new Cell(topic.MirrorLink ?? "-")),
            ]);
        }

        table.AppendTo(text, palette);
        return text.ToString();
    }

    /// <summary>The link that copies a topic; null unless it is a mirror.</summary>
    public static string? MirrorLinkOf(TopicDescription topic) =>
        topic.Config.FirstOrDefault(static setting => setting is ("mirror.link", not "")).Value;

    /// <summary>Why a topic was demoted; null if it is not.</summary>
    public static string? DemotionOf(TopicDescription topic) =>
        topic.Config.FirstOrDefault(static setting => setting.Key == "demoted").Value;

    /// <summary>A leader, or that there is none.</summary>
    public static Cell Leader(int? broker) =>
        broker is { } id and not 0 ? new Cell(Number(id)) : new Cell("none", Tone.Bad);

    public static string Wait(ParentWait wait) => wait.Offset is { } offset
        ? $"waits for offset {offset} of partition {wait.Parent}"
        : $"waits for partition {wait.Parent}";

    /// <summary>A number as programs like it, or that it is unknown.</summary>
    public static string Number(long? value) => value?.ToString(CultureInfo.InvariantCulture) ?? Unknown;
}
