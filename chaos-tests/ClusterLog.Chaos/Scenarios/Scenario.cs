namespace ClusterLog.Chaos.Scenarios;

/// <summary>A fixed sequence of faults. On top of the usual checks, no produce may fail.</summary>
internal sealed record Scenario(string Name, string Summary, Func<Stage, Task> RunAsync)
{
    public static IReadOnlyList<Scenario> All { get; } =
    [
        new("random-faults", "Kills, pauses or stops one to three brokers, without waiting for recovery.", CrashScenarios.RandomFaultsAsync),
        new("power-loss", "All brokers lose power at once, repeatedly.", static stage => CrashScenarios.PowerLossAsync(stage, alters: false)),
        new("power-loss-altered", "The same, right after durability changes from memory to disk.",
            static stage => CrashScenarios.PowerLossAsync(stage, alters: true))
        {
            HasQueue = false,
        },
        new("failover", "Time until writes resume after a leader is killed, stopped, frozen or black-holed.", TimedScenarios.FailoverAsync)
        {
            IsTimed = true,
        },
        new("rolling-restart", "Graceful restarts pause writes for under 500 ms and leave leaders balanced.", TimedScenarios.RestartAsync)
        {
            IsTimed = true,
        },
        new("slow-broker", "A stalling broker less than doubles the p99 of the others' partitions.", TimedScenarios.SlowBrokerAsync)
        {
            IsTimed = true,
        },
        new("no-faults", "Only the load, for --minutes. Fails on any election.",
            static stage => stage.RunLoadAsync((int)stage.Duration.TotalMilliseconds))
        {
            IsTimed = true,
            ForbidsElections = true,
        },
        new("grow-shrink", "Grows from one broker to three and five, then removes the first two.", GrowthScenario.RunAsync)
        {
            Founders = 1,
            BrokersMax = 5,
        },
        new("turn-secure", "Converts a plaintext cluster by rolling restarts, then rotates certificates.", SecurityScenario.RunAsync)
        {
            TurnsSecure = true,
        },
    ];

    /// <summary>A topic with a subscription cannot have durability=memory.</summary>
    public bool HasQueue { get; init; } = true;

    /// <summary>Starts in plaintext even with --secure. The plaintext clients have their own history.</summary>
    public bool TurnsSecure { get; init; }

    public bool ForbidsElections { get; init; }

    public int Founders { get; init; } = 3;

    public int BrokersMax { get; init; } = 3;

    /// <summary>Runs the real server with default settings instead of the simulated disk. Its limits need a quiet machine.</summary>
    public bool IsTimed { get; init; }
}
