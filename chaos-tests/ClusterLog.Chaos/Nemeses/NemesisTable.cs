namespace ClusterLog.Chaos.Nemeses;

/// <summary>All nemeses. A new one is a method that strikes, and a line here.</summary>
internal static class NemesisTable
{
    public const string NarrowLinks = "narrow-links";

    public static IReadOnlyList<Nemesis> All { get; } =
    [
        new("kill", "One broker is killed with -9, and with it goes what it had not synced.",
            Toll.Passing, 200, 8_000, ProcessFaults.KillAsync),
        new("kill-leader", "The same, of the broker that leads most.",
            Toll.Passing, 200, 8_000, ProcessFaults.KillLeaderAsync),
        new("kill-all", "All brokers lose power at once.",
            Toll.Passing, 100, 3_000, ProcessFaults.KillAllAsync),
        new("restart-storm", "One broker is killed again and again, at any moment of its start.",
            Toll.Passing, 4_000, 12_000, ProcessFaults.RestartStormAsync),
        new("pause", "One broker gets no processor time, and then goes on as if nothing had been.",
            Toll.Passing, 200, 10_000, ProcessFaults.PauseAsync),
        new("stop", "One broker stops in order.",
            Toll.Passing, 200, 5_000, ProcessFaults.StopAsync),

        new("isolate", "One broker is cut off from the others and from clients.",
            Toll.Passing, 500, 12_000, LinkFaults.IsolateAsync),
        new("cut-leader", "The leader is cut off from the other brokers, not from clients.",
            Toll.Passing, 500, 12_000, LinkFaults.CutLeaderAsync),
        new("stale-leaders", "Leaders are cut off one after the other, each with entries that no other has.",
            Toll.Leaders, 10_000, 15_000, StaleLeaders.StrikeAsync),
        new("halves", "Brokers are in two parts that do not reach each other; clients reach both.",
            Toll.Passing, 500, 12_000, LinkFaults.HalveAsync),
        new("one-way", "One broker does not hear the others, or is not heard by them.",
            Toll.Passing, 500, 12_000, LinkFaults.CutOneWayAsync),
        new("slow-links", "Everything comes later, by a time that varies.",
            Toll.Passing, 2_000, 10_000, LinkFaults.SlowAsync),
        new("lossy-links", "Packets are lost, which TCP makes into waits, and connections are reset.",
            Toll.Passing, 2_000, 10_000, LinkFaults.LoseAsync),
        new(NarrowLinks, "A bulk load fills the links between brokers. Leaders must stay, and small writes go on.",
            Toll.Exclusive, 8_000, 12_000, FullLinks.StrikeAsync),
        new("throttle", "One broker has very little bandwidth, also to its clients.",
            Toll.Passing, 2_000, 10_000, LinkFaults.ThrottleAsync),
        new("lost-answers", "Connections break between request and answer, so that clients ask for the same twice.",
            Toll.Passing, 2_000, 10_000, LinkFaults.LoseAnswersAsync),
        new("flipped-bits", "Bits flip on their way, wherever a checksum tells it.",
            Toll.Passing, 2_000, 10_000, LinkFaults.FlipAsync),

        new("full-disk", "One broker's disk has no room left.",
            Toll.Passing, 1_000, 10_000, DiskFaults.FillAsync),
        new("all-disks-full", "All disks are full. Brokers must report it, and a topic must be deletable.",
            Toll.Exclusive, 8_000, 15_000, CheckedFaults.FillAllAsync),
        new("slow-disk", "One broker's disk takes long for each sync.",
            Toll.Passing, 1_000, 10_000, DiskFaults.SlowAsync),
        new("failed-sync", "One broker's disk cannot sync: the broker ends until it can.",
            Toll.Passing, 500, 6_000, DiskFaults.FailAsync),
        new("wiped-disk", "One broker is killed and comes back with an empty disk.",
            Toll.Data, 200, 5_000, DiskFaults.WipeAsync),
        new("replaced-disk", "One broker gets an empty disk; once it is ready the next stops. Writes must go on.",
            Toll.Exclusive, 5_000, 15_000, CheckedFaults.ReplaceAndStopNextAsync),
        new("lost-wal", "One broker loses WAL files with records that only one other has, which is down.",
            Toll.Exclusive, 8_000, 12_000, DiskFaults.LoseWalAsync),
        new("rotten-disk", "Bits flip in the files of a broker that is stopped.",
            Toll.Data, 200, 3_000, DiskFaults.RotAsync),

        new("clock-ahead", "One broker's wall clock jumps ahead by days, and later back.",
            Toll.Clock, 5_000, 18_000, ClockFaults.JumpAheadAsync),
        new("clock-behind", "One broker's wall clock jumps back by days, and later ahead.",
            Toll.Clock, 5_000, 18_000, ClockFaults.JumpBackAsync),

        new("moves", "Partitions move between brokers, or to other leaders.",
            Toll.Members, 3_000, 12_000, MemberFaults.MoveAsync),
        new("rolling-restart", "All brokers are restarted in order, one after the other.",
            Toll.Members, 1_000, 1_000, MemberFaults.RestartInTurnAsync),
        new("grow-and-shrink", "One more broker joins, takes its share, is drained, and leaves.",
            Toll.Members, 5_000, 10_000, MemberFaults.GrowAndShrinkAsync),
    ];

    /// <summary>What the name <c>disks-and-clocks</c> stands for.</summary>
    public static IReadOnlyList<string> DisksAndClocks { get; } =
        ["full-disk", "all-disks-full", "replaced-disk", "clock-ahead", "clock-behind"];

    /// <summary>Those that end a broker without warning, so that it loses what it has not synced.</summary>
    public static IReadOnlyList<string> PowerLosses { get; } =
        ["kill", "kill-leader", "kill-all", "restart-storm", "failed-sync", "wiped-disk", "replaced-disk", "lost-wal"];

    /// <summary>Those that names mean, <c>all</c> or some with commas between them; null with what is wrong.</summary>
    public static IReadOnlyList<Nemesis>? Find(string names, out string? error)
    {
        var wanted = names.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            .SelectMany(static name => name == "disks-and-clocks" ? DisksAndClocks : [name])
            .ToArray();
        var unknown = wanted.Where(static name => name != "all" && All.All(nemesis => nemesis.Name != name)).ToArray();
        error = wanted.Length == 0 ? "no nemesis is named"
            : unknown.Length == 0 ? null
            : $"there is no nemesis {string.Join(", ", unknown)}; "
                + $"there are {string.Join(", ", All.Select(static one => one.Name))}";
        return error is null ? [.. All.Where(nemesis => wanted.Contains("all") || wanted.Contains(nemesis.Name))] : null;
    }
}
