using System.Globalization;
using System.Text;
using ClusterLog.Cli.Records;
using ClusterLog.Cli.Terminal;
using ClusterLog.Client;
using ClusterLog.Client.Records;
using ClusterLog.Protocol.Redrives;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Output;

/// <summary>Dead letters for people.</summary>
internal static class DeadLetterText
{
    /// <summary>How many are left of each subscription and group, one a line.</summary>
    public static string List(
        IReadOnlyList<DeadLetterSummary> summaries,
        IReadOnlyList<GroupDeadLetterSummary> groups,
        IReadOnlyList<ParkedLettersJson> parked,
        Palette palette)
    {
        if (summaries.Count == 0 && groups.Count == 0 && parked.Count == 0)
        {
            return "No subscriptions.\n";
        }

        var table = new TextTable("SUBSCRIPTION", "TOPIC", ">DEAD LETTERS");
        foreach (var summary in summaries)
        {
            var topics = string.Join(',', (summary.OtherTopics ?? []).Prepend(summary.Topic));
            table.Add(summary.Subscription, topics, TopicText.Number(summary.Count));
        }

        var groupTable = new TextTable("GROUP", "TOPIC", ">DEAD LETTERS", ">UNHANDLED");
        foreach (var group in groups)
        {
            groupTable.Add(group.Group, group.Topic, TopicText.Number(group.Count), TopicText.Number(group.Unhandled));
        }

        var text = new StringBuilder();
        if (summaries.Count > 0)
        {
            table.AppendTo(text, palette);
        }

        if (groups.Count > 0)
        {
            text.Append(summaries.Count > 0 ? "\n" : "");
            groupTable.AppendTo(text, palette);
        }

        foreach (var (name, records, problem) in parked)
        {
            var line = $"{name} has {HumanFormat.Count(records, "parked record")}. {PrintableText.Escape(problem)}";
            text.Append(palette.Paint(Tone.Warning, line)).Append('\n');
        }

        return text.ToString();
    }

    /// <summary>A subscription's name, or "group NAME".</summary>
    public static string Source(string source) => GroupLetters.GroupOf(source) is { } group ? $"group {group}" : source;

    /// <summary>Where a letter's original is: TOPIC/PARTITION@OFFSET.</summary>
    public static string Position(ConsumedRecord letter) =>
        $"{Header(letter, "topic")}/{Header(letter, "partition")}@{Header(letter, "offset")}";

    /// <summary>A group counts only attempts, each of which has failed.</summary>
    public static string Failures(ConsumedRecord letter) =>
        Header(letter, letter.GetHeader(LetterHeaders.Prefix + "failures") is null ? "attempts" : "failures");

    /// <summary>A header that describes the failure, on one line. A reason may have lines of its own.</summary>
    public static string Header(ConsumedRecord letter, string name) => PrintableText.Escape(
        letter.GetHeader(LetterHeaders.Prefix + name)?.ReplaceLineEndings(" ").Replace('\t', ' ') ?? "-");

    /// <summary>One letter in full.</summary>
    public static string Show(ConsumedRecord letter)
    {
        var text = new StringBuilder();
        Line("Original", Position(letter));
        Line("Letter", $"{letter.Partition}@{letter.Offset}");
        Line("Failed", letter.Timestamp.ToString("u", CultureInfo.InvariantCulture));
        Line("Failures", Failures(letter));
        Line("Reason", Header(letter, "reason"));
        if (TypeHeader.Read(letter.Headers) is { } type)
        {
            Line("Type", type);
        }

        Line("Key", TextOf(letter.Key));
        foreach (var header in LetterHeaders.OfOriginal(letter))
        {
            Line("Header", $"{header.Name}={TextOf(header.Value)}");
        }

        Line("Value", TextOf(letter.Value));
        if (letter.GetHeader(LetterHeaders.Exception) is { } exception)
        {
            text.Append("Exception:\n").Append(PrintableText.EscapeIndented(exception.TrimEnd().ReplaceLineEndings()));
        }

        return text.ToString();

        void Line(string name, string value) =>
            text.Append((name + ":").PadRight(10)).Append(PrintableText.Escape(value)).Append('\n');

        static string TextOf(ReadOnlyMemory<byte>? bytes) =>
            bytes is { } known ? Encoding.UTF8.GetString(known.Span) : "-";
    }

    /// <summary>What has come of a redrive.</summary>
    public static string Redriven(string subscription, RedriveResult result, bool areCopies)
    {
        var kept = $"Kept {HumanFormat.Count(result.Gone, "dead letter")}";
        var gone = result.Gone == 0 ? string.Empty
            : areCopies
                ? $"{kept} whose topic or filter the subscription no longer matches.\n"
            : $"{kept} whose original is deleted or has expired. Use --copies to produce copies.\n";
        return $"Redrove {HumanFormat.Count(result.Redriven, "record")} to {Source(subscription)}.\n{gone}";
    }
}
