using System.Globalization;
using System.Text;
using ClusterLog.Cli.Terminal;
using ClusterLog.Client;
using ClusterLog.Client.Managing;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Output;

/// <summary>
/// The cluster for people: brokers, then groups. A group whose replicas are equal takes one line, since it has one last
/// offset and one checksum; those of any other stand below it, one by one.
/// </summary>
internal static class StatusText
{
    private const string InSync = "in sync";

    /// <summary>The whole report.</summary>
    public static string Write(
        ClusterStatus status, ClusterHealth health, StatusSelection selection, Palette palette, bool showReplicas)
    {
        var text = new StringBuilder();
        text.Append("Cluster ").Append(palette.Paint(Tone.Strong, status.ClusterId)).Append(": ")
            .Append(health.IsHealthy
                ? palette.Paint(Tone.Good, "healthy") + Caveat(status, palette)
                : palette.Paint(Tone.Bad, string.Join(", ", health.Problems)))
            .Append(status.UniqueId is { } id ? $"\nId: {id}" : string.Empty)
            .Append("\n\n");
        AppendTotals(text, status.Totals);
        Brokers(status).AppendTo(text, palette);
        text.Append('\n');
        Groups(selection, health, showReplicas).AppendTo(text, palette);
        AppendLeftOut(text, status, selection);
        return text.ToString();
    }

    /// <summary>A condition, as everywhere.</summary>
    public static string State(GroupCondition condition) => condition == GroupCondition.UnderReplicated
        ? "under-replicated"
        : condition.ToString().ToLowerInvariant();

    /// <summary>A checksum, as everywhere: eight hexadecimal digits.</summary>
    public static string Checksum(uint checksum) => checksum.ToString("x8", CultureInfo.InvariantCulture);

    private static string Caveat(ClusterStatus status, Palette palette)
    {
        if (status.Totals.UnderReplicated > 0)
        {
            return palette.Paint(Tone.Warning, ", but under-replicated: do not stop a broker");
        }

        var warning = status.Brokers.SelectMany(static broker => broker.Reasons).FirstOrDefault();
        return warning is null ? string.Empty : palette.Paint(Tone.Warning, $", but {PrintableText.Escape(warning)}");
    }

    private static TextTable Brokers(ClusterStatus status)
    {
        var table = new TextTable("BROKER", "CLIENTS", "PEERS", "HTTP", "RACK", "VERSION", "UPTIME", "STATE");
        foreach (var broker in status.Brokers)
        {
            table.Add(
                broker.Id.ToString(),
                broker.Address,
                broker.PeerAddress,
                broker.HttpAddress,
                broker.Rack.Length == 0 ? "-" : broker.Rack,
                broker.Version ?? TopicText.Unknown,
                broker.Uptime is { } uptime ? HumanFormat.Duration(uptime) : TopicText.Unknown,
                State(broker, broker.Id == status.ControllerId));
        }

        return table;
    }

    private static Cell State(BrokerStatus broker, bool isController)
    {
        var draining = broker.IsDraining ? ", draining" : string.Empty;
        if (!broker.IsReachable)
        {
            return new Cell("unreachable: " + (broker.Error ?? "no response") + draining, Tone.Bad);
        }

        var state = (isController ? "controller" : "up") + draining;
        if (broker.IdleReason.Length > 0)
        {
            state += $", {broker.IdleReason}";
        }

        return broker.IsReady == false
            ? new Cell($"{state}, not ready: {string.Join("; ", broker.Reasons)}", Tone.Warning)
            : broker.Reasons.Count > 0 ? new Cell($"{state}: {string.Join("; ", broker.Reasons)}", Tone.Warning)
            : new Cell(state, broker.IsDraining ? Tone.Warning : Tone.Good);
    }

    private static TextTable Groups(StatusSelection selection, ClusterHealth health, bool showReplicas)
    {
        var table = new TextTable(
            "PARTITION",
            "LEADER",
            ">TERM",
            "REPLICA",
            ">LAST INDEX",
            ">LAST OFFSET",
            "CHECKSUM",
            ">LAG",
            ">LAG SIZE",
            ">SIZE",
            "STATE");
        foreach (var group in selection.Groups)
        {
            var condition = health.Conditions[group.GroupId];
            if (condition == GroupCondition.Equal && !showReplicas && group.Replicas.Count > 0)
            {
                AddEqual(table, group);
            }
            else
            {
                AddEach(table, group, condition);
            }
        }

        return table;
    }

    private static void AddEqual(TextTable table, GroupStatus group)
    {
        var first = group.Replicas[0];
        AddRow(
            table,
            group,
            new Cell(string.Join(',', group.Replicas.Select(replica => replica.BrokerId.ToString()))),
            first,
            new Cell(group.Replicas.Count == 1 ? "single" : InSync, Tone.Good),
            group);
    }

    private static void AddEach(TextTable table, GroupStatus group, GroupCondition condition)
    {
        var state = new Cell(
            (condition == GroupCondition.Equal ? InSync : State(condition))
            + (group.LeaderlessFor is { } time ? $" for {HumanFormat.Duration(time)}" : string.Empty),
            condition switch
            {
                GroupCondition.Equal => Tone.Good,
                GroupCondition.Behind or GroupCondition.UnderReplicated => Tone.Warning,
                _ => Tone.Bad,
            });
        if (group.Replicas.Count == 0)
        {
            table.Add(
                Name(group),
                TopicText.Leader(group.Leader?.Value),
                TopicText.Number(group.Term),
                "none",
                TopicText.Unknown,
                TopicText.Unknown,
                TopicText.Unknown,
                TopicText.Unknown,
                TopicText.Unknown,
                TopicText.Unknown,
                state);
            return;
        }

        var farthest = group.Replicas.Max(replica => replica.NextOffset.Value);
        for (var i = 0; i < group.Replicas.Count; i++)
        {
            var replica = group.Replicas[i];
            var role = replica.Role == ReplicaRole.PreCandidate
                ? "candidate"
                : replica.Role.ToString().ToLowerInvariant();
            var behind = replica.NextOffset.Value < farthest ? Tone.Warning : Tone.Plain;
            var tone = replica.Role == ReplicaRole.Failed ? Tone.Bad : behind;
            AddRow(
                table,
                i == 0 ? group : null,
                new Cell($"{replica.BrokerId} {role}", tone),
                replica,
                i == 0 ? state : "",
                group);
        }

        AddSilent(table, group);
    }

    /// <summary>Members whose own brokers do not answer, as their leader sees them.</summary>
    private static void AddSilent(TextTable table, GroupStatus group)
    {
        foreach (var follower in group.Followers)
        {
            if (group.Replicas.All(replica => replica.BrokerId != follower.BrokerId))
            {
                table.Add(
                    "",
                    "",
                    "",
                    new Cell($"{follower.BrokerId} unreachable", Tone.Bad),
                    TopicText.Unknown,
                    TopicText.Unknown,
                    TopicText.Unknown,
                    TopicText.Number(follower.EntriesBehind),
                    HumanFormat.Bytes(follower.BytesBehind),
                    TopicText.Unknown,
                    "");
            }
        }
    }

    /// <summary>One line: the group's own columns stay empty below its first replica.</summary>
    private static void AddRow(
        TextTable table, GroupStatus? group, Cell who, ReplicaStatus replica, Cell state, GroupStatus of) =>
        table.Add(
            group is null ? "" : Name(group),
            group is null ? "" : TopicText.Leader(group.Leader?.Value),
            group is null ? "" : TopicText.Number(group.Term),
            who,
            TopicText.Number(replica.LastIndex),
            LastOffset(replica),
            Checksum(replica.Checksum),
            TopicText.Number(replica.Lag),
            LagSize(of, replica),
            HumanFormat.Bytes(replica.SizeBytes),
            state);

    /// <summary>What the leader says; of a replica that is level with it, nothing is missing whatever it knew last.</summary>
    private static string LagSize(GroupStatus group, ReplicaStatus replica) =>
        replica.Lag == 0 || replica.BrokerId == group.Leader ? HumanFormat.Bytes(0)
        : group.Followers.FirstOrDefault(follower => follower.BrokerId == replica.BrokerId) is { } follower
            ? HumanFormat.Bytes(follower.BytesBehind)
            : TopicText.Unknown;

    private static void AppendTotals(StringBuilder text, ClusterTotals totals)
    {
        text.Append("Partitions: ").Append(HumanFormat.Count(totals.Partitions))
            .Append("; leaderless: ").Append(HumanFormat.Count(totals.Leaderless))
            .Append(totals.LeaderlessFor is { } time ? $" (for up to {HumanFormat.Duration(time)})" : string.Empty)
            .Append(", under-replicated: ").Append(HumanFormat.Count(totals.UnderReplicated))
            .Append(", failed: ").Append(HumanFormat.Count(totals.Failed))
            .Append(", lost: ").Append(HumanFormat.Count(totals.Lost))
            .Append(", unreachable: ").Append(HumanFormat.Count(totals.Unanswered))
            .Append("; maximum follower lag: ").Append(HumanFormat.Count(totals.EntriesBehind))
            .Append(totals.EntriesBehind == 1 ? " entry, " : " entries, ").Append(HumanFormat.Bytes(totals.BytesBehind))
            .Append("\n\n");
    }

    private static void AppendLeftOut(StringBuilder text, ClusterStatus status, StatusSelection selection)
    {
        if (status.Unanswered.Count > 0)
        {
            var named = status.Unanswered.Take(StatusSelection.GroupsMax).ToArray();
            var more = status.Unanswered.Count - named.Length;
            text.Append("\nNo reachable broker has a replica of ").AppendJoin(", ", named)
                .Append(more > 0 ? $" and {HumanFormat.Count(more)} more" : string.Empty).Append('\n');
        }

        if (selection.LeftOut > 0)
        {
            text.Append('\n').Append(HumanFormat.Count(selection.LeftOut, "Raft group")).Append(" not shown, ")
                .Append(HumanFormat.Count(selection.UnwellLeftOut)).Append(" of them unhealthy; use --all\n");
        }
    }

    private static string Name(GroupStatus group) =>
        group.Topic is null
            ? "(metadata)"
            : string.Create(CultureInfo.InvariantCulture, $"{group.Topic}/{group.Partition}");

    private static string LastOffset(ReplicaStatus replica) =>
        replica.NextOffset.Value == 0 ? "-" : TopicText.Number(replica.NextOffset.Value - 1);
}
