namespace ClusterLog.Chaos.Nemeses;

/// <summary>Disks that are full, slow or broken, and data that is gone or damaged.</summary>
internal static class DiskFaults
{
    private const int FlipsMax = 20;

    private static readonly TimeSpan StartMax = TimeSpan.FromSeconds(40);

    public static Task FillAsync(Strike strike) => ControlAsync(strike, "full", "is full");

    public static Task SlowAsync(Strike strike)
    {
        var milliseconds = strike.Random.Next(10, 300);
        return ControlAsync(strike, $"slow={milliseconds}", $"takes {milliseconds} ms more for each sync");
    }

    /// <summary>The broker ends, and is started again until its disk works.</summary>
    public static Task FailAsync(Strike strike) => ControlAsync(strike, "failing", "fails to sync");

    /// <summary>The machine comes back with an empty disk.</summary>
    public static async Task WipeAsync(Strike strike)
    {
        var broker = strike.Cluster[strike.Broker];
        await using var down = await broker.TakeDownAsync(inOrder: false);
        Directory.Delete(broker.Place.Data, recursive: true);
        strike.Began($"broker {strike.Broker}");
        await strike.LastAsync();
    }

    /// <summary>
    /// A broker misses some writes. Of the two that have them, one then loses its WAL files and the other stays down.
    /// The first two must not elect a leader that lacks those writes.
    /// </summary>
    public static async Task LoseWalAsync(Strike strike)
    {
        var (damaged, others) = (strike.Cluster[strike.Broker], strike.Others(strike.Broker));
        var topic = await ProbeTopic.CreateAsync(strike, ProbeTopic.Partitions);
        await using var behind = await strike.Cluster[others[0]].TakeDownAsync(inOrder: false);
        strike.Began($"broker {strike.Broker}, while broker {others[0]} is behind and broker {others[1]} is down");

        // Once the other two take writes, the workload gets some time to write too.
        await topic.WriteAsync($"with broker {others[0]} down");
        await strike.WaitAsync(TimeSpan.FromSeconds(3));
        await using var witness = await strike.Cluster[others[1]].TakeDownAsync(inOrder: false);
        await using (await damaged.TakeDownAsync(inOrder: false))
        {
            Array.ForEach(Directory.GetFiles(Path.Combine(damaged.Place.Data, "wal"), "*.wal"), File.Delete);
        }

        await behind.DisposeAsync();
        while (strike.Elapsed < StartMax
            && (await strike.Cluster.LookAsync(strike.Cancelled)).Values.Count(static seen => seen is not null) < 2)
        {
            await strike.WaitAsync(TimeSpan.FromMilliseconds(200));
        }

        // Long enough for them to load their logs, and for an election.
        await strike.WaitAsync(TimeSpan.FromSeconds(10));
        await witness.DisposeAsync();
        await strike.Cluster.WaitUntilWellAsync(StartMax, strike.Cancelled);
        await topic.DeleteAsync("after all brokers were back");
    }

    /// <summary>
    /// Bits flip in files of a broker that was stopped in order. After a crash the very last write could not be told from one
    /// that was torn (docs/reference/guarantees.md, Corruption).
    /// </summary>
    public static async Task RotAsync(Strike strike)
    {
        var broker = strike.Cluster[strike.Broker];
        await using var down = await broker.TakeDownAsync(inOrder: true);

        // A broker that has lost both copies of its keyring rightly waits for an operator.
        var spared = strike.Random.Next(2) == 0 ? "KEYRING" : "KEYRING.copy";
        var files = Directory.GetFiles(broker.Place.Data, "*", SearchOption.AllDirectories)
            .Where(path => new FileInfo(path).Length > 0 && Path.GetFileName(path) != spared)
            .Order(StringComparer.Ordinal)
            .ToArray();
        var flips = strike.Random.Next(1, FlipsMax + 1);
        for (var i = 0; i < flips; i++)
        {
            Flip(files[strike.Random.Next(files.Length)], strike.Random);
        }

        strike.Began($"broker {strike.Broker}, {flips} bits");
        await strike.LastAsync();
    }

    private static void Flip(string path, Random random)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.ReadWrite);
        var at = random.NextInt64(file.Length);
        file.Position = at;
        var flipped = (byte)(file.ReadByte() ^ (1 << random.Next(8)));
        file.Position = at;
        file.WriteByte(flipped);
    }

    private static async Task ControlAsync(Strike strike, string words, string effect)
    {
        using var trouble = strike.Cluster[strike.Broker].Disk.Impose(words);
        strike.Began($"broker {strike.Broker} {effect}");
        await strike.LastAsync();
    }
}
