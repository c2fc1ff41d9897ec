using System.Globalization;
using System.Text;
using ClusterLog.Cli.Terminal;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Output;

/// <summary>Consumer groups for people.</summary>
internal static class ConsumerGroupText
{
    private const string None = "-";

    /// <summary>A group's state, as everywhere.</summary>
    public static string State(GroupState state) => state.ToString().ToLowerInvariant();

    /// <summary>All groups, one a line.</summary>
    public static string List(IReadOnlyList<ConsumerGroupSummary> groups, Palette palette)
    {
        if (groups.Count == 0)
        {
            return "No consumer groups.\n";
        }

        var table = new TextTable("GROUP", "STATE", ">MEMBERS", ">COORDINATOR", ">LAG");
        foreach (var group in groups)
        {
            var state = StateCell(group.State, group.IsPaused);
            var lag = group.Lag is null && !group.IsLagUnknown ? None : TopicText.Number(group.Lag);
            table.Add(group.Name, state, TopicText.Number(group.MemberCount), TopicText.Number(group.Coordinator), lag);
        }

        var text = new StringBuilder();
        table.AppendTo(text, palette);
        return text.ToString();
    }

    /// <summary>One group: its members, then its partitions, then what is wrong with them.</summary>
    public static string Describe(ConsumerGroupDescription group, Palette palette)
    {
        var text = new StringBuilder();
        var state = StateCell(group.State, group.IsPaused);
        text.Append(palette.Paint(Tone.Strong, group.Name)).Append(": ").Append(palette.Paint(state.Tone, state.Text))
            .Append(", ").Append(HumanFormat.Count(group.Members.Count, "member"))
            .Append(", ").Append(HumanFormat.Count(group.Partitions.Sum(static one => one.Lag ?? 0), "record")).Append(" behind");
        if (group.Partitions.Max(static one => one.TimeLag) is { Ticks: > 0 } time)
        {
            text.Append(", the oldest ").Append(HumanFormat.Duration(time)).Append(" old");
        }

        var unread = group.Partitions.Count(static one => one.CommittedOffset is null && one.LatestOffset > one.EarliestOffset);
        if (unread > 0)
        {
            text.Append(", nothing committed in ").Append(HumanFormat.Count(unread, "partition")).Append(" with records");
        }

        text.Append('\n');
        if (group.Members.Count > 0)
        {
            text.Append('\n');
            Members(group).AppendTo(text, palette);
        }

        if (group.Partitions.Count > 0)
        {
            text.Append('\n');
            Partitions(group).AppendTo(text, palette);
        }

        AppendWarnings(text, group, palette);
        return text.ToString();
    }

    /// <summary>Offsets before and after, and whether they are set.</summary>
    public static string Changes(string name, GroupOffsetChanges changes, Palette palette)
    {
        var table = new TextTable("TOPIC", ">PARTITION", ">FROM", ">TO", ">BY");
        foreach (var change in changes.Changes)
        {
            table.Add(
                change.Partition.Topic,
                TopicText.Number(change.Partition.Partition),
                change.From is { } before ? TopicText.Number(before.Value) : None,
                TopicText.Number(change.To.Value),
                Shift(change.To.Value - change.From?.Value, changes.CountRecords(change)));
        }

        var text = new StringBuilder();
        table.AppendTo(text, palette);
        var count = HumanFormat.Count(changes.Changes.Count, "offset");
        text.Append(changes.IsDone
            ? $"Set {count} of group {name}.\n"
            : $"Nothing was changed: {count} of group {name} would be set.\n");
        if (changes is { IsDone: false, IsPaused: false, MemberCount: > 0 })
        {
            var members = HumanFormat.Count(changes.MemberCount, "member");
            text.Append(palette.Paint(Tone.Warning, $"Stop its {members} first.")).Append('\n');
        }

        return text.ToString();
    }

    /// <summary>The change in offsets, and in records where transaction markers make that differ.</summary>
    private static string Shift(long? offsets, long? records)
    {
        var text = offsets?.ToString("+0;-0;0", CultureInfo.InvariantCulture) ?? None;
        return records is { } count && count != offsets
            ? $"{text} ({HumanFormat.Count(Math.Abs(count), "record")})"
            : text;
    }

    private static Cell StateCell(GroupState state, bool isPaused) =>
        isPaused ? new(state == GroupState.Rebalancing ? "pausing" : "paused", Tone.Warning) : StateCell(state);

    private static Cell StateCell(GroupState state) => new(State(state), state switch
    {
        GroupState.Stable => Tone.Good,
        GroupState.Rebalancing => Tone.Warning,
        _ => Tone.Plain,
    });

    private static TextTable Members(ConsumerGroupDescription group)
    {
        var table = new TextTable(
            "MEMBER", "INSTANCE", "CLIENT", "HOST", "RACK", ">SESSION", ">PARTITIONS", ">REVOKING");
        foreach (var member in group.Members)
        {
            table.Add(
                member.MemberId,
                OrNone(member.InstanceId),
                OrNone(member.ClientName),
                OrNone(member.Host),
                OrNone(member.Rack),
                HumanFormat.Duration(member.SessionTimeout),
                TopicText.Number(member.Assigned.Count),
                TopicText.Number(member.Revoked.Count));
        }

        return table;
    }

    private static TextTable Partitions(ConsumerGroupDescription group)
    {
        var table = new TextTable("TOPIC", ">PARTITION", ">COMMITTED", ">LATEST", ">LAG", ">BEHIND", "MEMBER");
        foreach (var partition in group.Partitions)
        {
            var isCommitted = partition.CommittedOffset is not null;
            table.Add(
                partition.Partition.Topic,
                TopicText.Number(partition.Partition.Partition),
                isCommitted ? TopicText.Number(partition.CommittedOffset?.Value) : None,
                TopicText.Number(partition.LatestOffset?.Value),
                isCommitted ? TopicText.Number(partition.Lag) : None,
                !isCommitted ? None : partition.TimeLag is { } time ? HumanFormat.Duration(time) : TopicText.Unknown,
                partition.Wait is { } wait
                    ? $"{partition.MemberId} ({TopicText.Wait(wait)})".TrimStart()
                    : partition.MemberId ?? None);
        }

        return table;
    }

    /// <summary>Records that nobody will process, and offsets at which consumers fail.</summary>
    private static void AppendWarnings(StringBuilder text, ConsumerGroupDescription group, Palette palette)
    {
        if (group.ResumeWarning is { } advice)
        {
            text.Append(palette.Paint(Tone.Warning, advice)).Append('\n');
        }

        foreach (var partition in group.Partitions)
        {
            var warning = partition switch
            {
                { Missed: > 0 and var missed } =>
                    $"{partition.Partition}: {HumanFormat.Count(missed, "unread record")} already deleted.",
                { CommittedOffset: { } committed, LatestOffset: { } latest } when committed > latest =>
                    $"{partition.Partition}: committed offset {committed} is past the end ({latest}); "
                    + "use `clusterlog group reset`.",
                _ => null,
            };
            if (warning is not null)
            {
                text.Append(palette.Paint(Tone.Warning, warning)).Append('\n');
            }
        }
    }

    private static string OrNone(string text) => text.Length == 0 ? None : text;
}
