using System.Globalization;
using System.Text;
using ClusterLog.Cli.Terminal;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Text;
using static ClusterLog.Cli.Output.TopicText;

namespace ClusterLog.Cli.Output;

/// <summary>Links for people. Text from users and sources is escaped.</summary>
internal static class LinkText
{
    public static string List(IEnumerable<LinkJson> links, Palette palette)
    {
        var table = new TextTable(
            "LINK", "PROTOCOL", "SOURCE", "STATE", ">TOPICS", ">STOPPED", ">LAG", ">TIME LAG", ">FINDINGS");
        foreach (var link in links)
        {
            var stopped = link.Mirrors.Count(static mirror => mirror.State == "stopped");
            table.Add(
                link.Name,
                link.Protocol,
                string.Join(',', link.Definition.Bootstrap),
                State(link.State),
                Number(link.Mirrors.Count),
                new Cell(Number(stopped), stopped > 0 ? Tone.Bad : Tone.Plain),
                Number(link.LagRecords),
                Seconds(link.LagSeconds),
                Number(link.Findings.Count));
        }

        return Write(table, palette);
    }

    public static string Describe(LinkJson link, bool showsPartitions, Palette palette)
    {
        var text = new StringBuilder(palette.Paint(Tone.Strong, link.Name)).Append(": ");
        foreach (var line in Summarize(link))
        {
            text.Append(PrintableText.Escape(line)).Append('\n');
        }

        text.Append('\n').Append(link.Mirrors.Count == 0 ? "No topics yet.\n" : Topics(link.Mirrors, palette));
        if (showsPartitions && link.Mirrors.Count > 0)
        {
            text.Append('\n').Append(Partitions(link.Mirrors, palette));
        }

        return link.Findings.Count == 0 ? text.ToString() : $"{text}\n{Findings(link.Findings, palette)}";
    }

    public static string Topics(IEnumerable<MirrorJson> mirrors, Palette palette)
    {
        var table = new TextTable("TOPIC", "STATE", ">PARTITIONS", ">LAG", ">TIME LAG", "NOTE");
        foreach (var mirror in mirrors)
        {
            table.Add(
                mirror.Topic,
                State(mirror.State),
                Number(mirror.Partitions.Count),
                Number(mirror.LagRecords),
                Seconds(mirror.LagSeconds),
                NoteOf(mirror));
        }

        return Write(table, palette);
    }

    public static string Findings(IEnumerable<FindingJson> findings, Palette palette) => string.Concat(
        from finding in findings
        let tone = finding.Severity switch { "error" => Tone.Bad, "warning" => Tone.Warning, _ => Tone.Dim }
        let subject = finding.Name.Length == 0 ? finding.Kind : $"{finding.Kind} {finding.Name}"
        select $"{palette.Paint(tone, $"{finding.Severity}:")} "
            + $"{PrintableText.Escape($"{subject}: {finding.Message}")}\n");

    /// <summary>What the source has, or may have, beyond the topics' ends.</summary>
    public static string Loss(IReadOnlyList<MirrorJson> mirrors, Palette palette)
    {
        var table = new TextTable("TOPIC", ">PARTITION", ">MISSING FROM", ">KNOWN MISSING", "MAY BE LOST AFTER");
        foreach (var mirror in mirrors)
        {
            foreach (var one in mirror.Partitions)
            {
                table.Add(
                    mirror.Topic,
                    Number(one.Partition),
                    Number(one.EndOffset),
                    new Cell(Number(one.LagRecords), one.LagRecords == 0 ? Tone.Plain : Tone.Bad),
                    one.CaughtUpAt is { } time ? Time(time) : "any time");
            }
        }

        var stops =
            from mirror in mirrors
            where mirror.StopReason is not null
            let reason = Enum.Parse<MirrorStopReason>(mirror.StopReason!).InWords()
            select PrintableText.Escape($"Topic {mirror.Topic} stopped because {reason}.") + "\n";
        var lost = MirrorDescription.DescribeLoss(
            [.. mirrors.SelectMany(static mirror => mirror.Partitions).Select(static one => one.LagRecords)]);
        var deleted = mirrors.Any(static mirror =>
            mirror.StopReason is nameof(MirrorStopReason.SourceDeleted) or nameof(MirrorStopReason.SourceRecreated))
            ? " If the source has created a stopped topic again, the new topic's records were not copied."
            : "";
        return $"{Write(table, palette)}\n{string.Concat(stops)}Missing: {lost}. Anything that the source "
            + $"accepted after the times above may be missing too.{deleted}\n";
    }

    public static string OffsetsTime(LinkJson link) =>
        $"Group offsets copied as of: {(link.OffsetsCopiedAt is { } time ? Time(time) : Unknown)}";

    public static string Lag(long? records, double? seconds) =>
        $"{(records is { } count ? HumanFormat.Count(count, "record") : "? records")}, {Seconds(seconds)}";

    private static IEnumerable<string> Summarize(LinkJson link)
    {
        var source = link.Definition;
        yield return $"{link.State}, {HumanFormat.Count(link.Mirrors.Count, "topic")}, "
            + $"lag {Lag(link.LagRecords, link.LagSeconds)}";
        yield return $"Source: {link.Protocol} at {string.Join(',', source.Bootstrap)}"
            + (source.UsesTls ? ", with TLS" : "")
            + (source.User.Length > 0 ? $", as {source.User}" : "")
            + (source.RegistryUrl.Length > 0 ? $", registry {source.RegistryUrl}" : "");
        yield return $"Topics: {Filter(source.Topics, source.ExcludedTopics)}";
        yield return $"Groups: {Filter(source.Groups, source.ExcludedGroups)}";
        yield return $"Bandwidth: {(source.BytesPerSecond > 0 ? Bandwidth(source) : "unlimited")}"
            + (source.Replicas > 0 ? $"; {HumanFormat.Count(source.Replicas, "replica")}" : "")
            + (source.FencesSource ? "; fences its source" : "")
            + (source.CopiesAcls ? "" : "; no ACLs")
            + (source.CopiesSchemas ? "" : "; no schemas");
        yield return OffsetsTime(link);
        if (link.Error is not null)
        {
            yield return $"Error: {link.Error}";
        }
    }

    private static string Partitions(IEnumerable<MirrorJson> mirrors, Palette palette)
    {
        var table = new TextTable(
            "TOPIC", ">PARTITION", ">END", ">SOURCE END", ">LAG", ">TIME LAG", "CAUGHT UP AT", "ERROR");
        foreach (var mirror in mirrors)
        {
            foreach (var one in mirror.Partitions)
            {
                table.Add(
                    mirror.Topic,
                    Number(one.Partition),
                    Number(one.EndOffset),
                    Number(one.SourceEndOffset),
                    Number(one.LagRecords),
                    Seconds(one.LagSeconds),
                    one.CaughtUpAt is { } time ? Time(time) : Unknown,
                    one.Error ?? "");
            }
        }

        return Write(table, palette);
    }

    private static string NoteOf(MirrorJson mirror) => mirror switch
    {
        { StopReason: { } reason, IsFailover: true } => $"failed over after {reason}",
        { StopReason: { } reason } => $"{reason}: {mirror.Message}",
        { Message.Length: > 0 } => mirror.Message,
        { IsFailover: true } => "failed over",
        _ => mirror.Partitions.Select(static one => one.Error).FirstOrDefault(static error => error is not null) ?? "",
    };

    private static Cell State(string state) => new(state, state switch
    {
        "stopped" or "degraded" or "failing" => Tone.Bad,
        "paused" or "promoting" or "fencing" => Tone.Warning,
        _ => Tone.Plain,
    });

    private static string Filter(IReadOnlyList<string> included, IReadOnlyList<string> excluded) =>
        (included.Count == 0 ? "none" : string.Join(", ", included))
        + (excluded.Count == 0 ? "" : $" except {string.Join(", ", excluded)}");

    private static string Bandwidth(LinkDefinitionJson source) => HumanFormat.BytesPerSecond(source.BytesPerSecond);

    private static string Seconds(double? seconds) =>
        seconds is { } known ? HumanFormat.Duration(TimeSpan.FromSeconds(known)) : Unknown;

    private static string Time(DateTimeOffset time) => time.ToString(RecordTime.Format, CultureInfo.InvariantCulture);

    private static string Write(TextTable table, Palette palette)
    {
        var text = new StringBuilder();
        table.AppendTo(text, palette);
        return text.ToString();
    }
}
