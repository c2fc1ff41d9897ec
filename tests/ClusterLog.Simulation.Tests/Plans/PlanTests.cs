using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterLog.Simulation.CommandLine;
using ClusterLog.Simulation.Faults;
using ClusterLog.Simulation.Plans;
using ClusterLog.Simulation.Shrinking;
using ClusterLog.Simulation.Workload;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Tests.Plans;

public sealed class PlanTests
{
    [Fact]
    public void Parse_FormattedPlans_KeepsClientsAndFaults()
    {
        for (var seed = 1UL; seed <= 50; seed++)
        {
            var plan = Draw(seed);

            var read = PlanFile.Parse(PlanFile.Format(plan));

            Assert.Equal(plan.Faults, read.Faults);
            Assert.Equal(plan.Workload!.Topics, read.Workload!.Topics);
            Assert.Equal(plan.Workload.Producers, read.Workload.Producers);
            Assert.Equal(plan.Workload.Workers, read.Workload.Workers);
            Assert.Equal(PlanFile.Format(plan), PlanFile.Format(read));
        }
    }

    [Fact]
    public void Parse_UnknownSetting_IsRefused()
    {
        var json = JsonNode.Parse(PlanFile.Format(Draw(1)))!;
        json["settings"]!["renamed"] = 1;

        Assert.Throws<JsonException>(() => PlanFile.Parse(json.ToJsonString()));
    }

    [Fact]
    public void Parse_PlanOlderThanASetting_GetsAValueForIt()
    {
        var json = JsonNode.Parse(PlanFile.Format(Draw(1)))!;
        Assert.True(json["settings"]!.AsObject().Remove("tick"));

        Assert.True(PlanFile.Parse(json.ToJsonString()).Settings.Tick > 0);
    }

    [Theory]
    [InlineData(SimulationPlan.MainWorld)]
    [InlineData(TenantWorkload.Name)]
    [Trait("Category", "Sweep")]
    public void Run_SavedPlan_RepeatsTheRecordedRun(string world)
    {
        var (plan, recorded) = PlanRunner.Record(seed: 5, world, text: null);

        var replayed = PlanRunner.Run(PlanFile.Parse(PlanFile.Format(plan)), text: null);

        Assert.Equal(recorded.Hash, replayed.Hash);
    }

    [Fact]
    public void Run_PlanThatTheSeedDoesNotDraw_FollowsThePlan()
    {
        var fault = new PlannedFault(2 * WorldSettings.Second, FaultKind.Pause, Broker: 2, WorldSettings.Second);
        var settings = new WorldSettings(new SimulatedRandom(1)) { SafetyTime = 5 * WorldSettings.Second };
        var plan = new SimulationPlan(Seed: 1, SimulationPlan.MainWorld, settings, [fault])
        {
            Workload = new WorkloadPlan([new("stored", 1, 3, new())], [], [], [], [], []),
        };
        using var trace = new StringWriter();

        var result = PlanRunner.Run(plan, trace);

        var lines = trace.ToString().Split('\n');
        Assert.Null(result.Violation);
        Assert.Contains(fault.ToString(), Assert.Single(lines, static line => line.Contains("  fault: ")));
        Assert.Contains(lines, static line => line.Contains(" 5.000000  the faults end"));
        Assert.Contains(lines, static line => line.Contains("stored"));
    }

    [Fact]
    public void Reduce_SomeParts_LeavesOnlyThose()
    {
        var plan = Draw(7);
        var scenario = Scenario.Of(plan);

        var reduced = scenario.Reduce(plan, scenario.Parse("f1/p0"));

        Assert.Equal([plan.Faults[1]], reduced.Faults);
        Assert.Equal([plan.Workload!.Producers[0]], reduced.Workload!.Producers);
        Assert.Empty(reduced.Workload.Consumers);
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("null")]
    [InlineData("seed 1")]
    public void Replay_FileThatIsNoPlan_IsWrongUsage(string text)
    {
        using var file = new TemporaryFile(text, "plan.json");

        Assert.Throws<UsageException>(() => new ReplayVerb().Run([file.Path]));
    }

    [Fact]
    public void ReplayCommand_OfASeedOrAPlan_NamesWhatRan()
    {
        var result = new SimulationResult(7, 0, null, new Statistics(), FaultPlan.None) { World = "clocks" };

        Assert.EndsWith("-- replay 7 --trace seed-7.txt --world clocks", Report.ReplayCommand(result));
        Assert.EndsWith("-- replay a.json --trace seed-7.txt", Report.ReplayCommand(result, planFile: "a.json"));
    }

    private static SimulationPlan Draw(ulong seed)
    {
        var scenario = Scenario.Of(seed);
        var all = scenario.All.ToHashSet();
        return new SimulationPlan(seed, SimulationPlan.MainWorld, scenario.Settings, scenario.FaultsOf(all).Faults)
        {
            Workload = scenario.WorkloadOf(all),
        };
    }
}
