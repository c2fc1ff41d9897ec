using ClusterLog.Chaos.Brokers;
using ClusterLog.Chaos.Nemeses;
using ClusterLog.Chaos.Runs;
using ClusterLog.Chaos.Schedules;
using ClusterLog.Chaos.Workloads;
using ClusterLog.Client;

namespace ClusterLog.Chaos.Scenarios;

/// <summary>The cluster and load that a scenario acts on.</summary>
internal sealed class Stage(Cluster cluster, FaultLog faults, RunClock clock, TimeProvider time, Action<string> say, CancellationToken token)
{
    private static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(3);

    private readonly List<string> _violations = [];

    public Cluster Cluster => cluster;

    public CancellationToken Token => token;

    public required string Topic { get; init; }

    public required AckWindow Acks { get; init; }

    public required Random Random { get; init; }

    public required int Rounds { get; init; }

    public required TimeSpan Duration { get; init; }

    /// <summary>Starts clients with the current credentials, on new topics, then lets the earlier ones finish.</summary>
    public required Func<Task> ReplaceClientsAsync { get; init; }

    /// <summary>Returns the violated expectations.</summary>
    public async Task<IReadOnlyList<string>> RunAsync(Scenario scenario)
    {
        try
        {
            await WaitForAckAsync();
            await scenario.RunAsync(this);
            await RecoverAsync();
        }
        catch (TimeoutException error)
        {
            _violations.Add(error.Message);
        }

        return _violations;
    }

    public void Expect(bool holds, string finding)
    {
        say(finding);
        if (!holds)
        {
            _violations.Add(finding);
        }
    }

    /// <summary>Applies a nemesis to each of some brokers at once, and heals them.</summary>
    public Task StrikeAsync(string nemesis, int milliseconds, params int[] brokers) => MarkAsync(nemesis, brokers, () => Task.WhenAll(
        brokers.Select(broker => NemesisTable.All.Single(each => each.Name == nemesis).StrikeAsync(
            new Strike(cluster, new PlannedFault(0, 0, nemesis, broker, milliseconds, Random.Next()), time, static _ => { }, token)))));

    /// <summary>Runs a step and shows it on the report's timeline.</summary>
    public async Task MarkAsync(string kind, int[] brokers, Func<Task> step)
    {
        var (from, target) = (clock.Now, $"broker {string.Join(", ", brokers)}");
        say($"  {kind}: {target}");
        await step();
        faults.Add(new FaultSpan(kind, target, from, clock.Now));
    }

    public Task RunLoadAsync(int milliseconds) => Task.Delay(TimeSpan.FromMilliseconds(milliseconds), time, token);

    public async Task RecoverAsync()
    {
        if (await cluster.WaitUntilWellAsync(WaitMax, token) is { } complaint)
        {
            throw new TimeoutException($"the cluster did not recover: {complaint}");
        }
    }

    public Task WaitForAckAsync()
    {
        var before = Acks.Acknowledged;
        return WaitForAsync("an acknowledgement", () => Task.FromResult(Acks.Acknowledged > before));
    }

    public async Task WaitForAsync(string what, Func<Task<bool>> condition)
    {
        for (var started = time.GetTimestamp(); !await condition(); await RunLoadAsync(100))
        {
            if (time.GetElapsedTime(started) > WaitMax)
            {
                throw new TimeoutException($"waited {WaitMax} for {what}");
            }
        }
    }

    public Task<TopicDescription> DescribeAsync() => cluster.Admin.DescribeTopicAsync(Topic, token);
}
