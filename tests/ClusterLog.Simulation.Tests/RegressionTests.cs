using ClusterLog.Simulation.CommandLine;
using ClusterLog.Simulation.Plans;
using ClusterLog.Testing;

namespace ClusterLog.Simulation.Tests;

/// <summary>Replays the plans in the Regressions folder, each of which once broke an invariant.</summary>
public sealed class RegressionTests
{
    private const string Folder = "tests/ClusterLog.Simulation.Tests/Regressions";

    public static TheoryData<string> Files =>
    [
        .. Directory.GetFiles(Path.Combine(RepositoryRoot.Path, Folder))
            .Select(static path => Path.GetFileName(path))
            .Order(StringComparer.Ordinal),
    ];

    [Theory]
    [MemberData(nameof(Files))]
    [Trait("Category", "Sweep")]
    public void Run_StoredPlan_BreaksNoInvariant(string file)
    {
        var plan = Read(file);

        var result = PlanRunner.Run(plan, text: null);

        Assert.True(
            result.Violation is null,
            $"{result.Violation}. The plan once found this: {plan.Description} "
            + $"Replay it with: {Report.ReplayCommand(result, planFile: $"{Folder}/{file}")}");
    }

    /// <summary>So that the quick suite notices a change that makes plans unreadable.</summary>
    [Fact]
    public void Parse_StoredPlans_AllHaveADescription() =>
        Assert.All(Files, static (TheoryDataRow<string> row) => Assert.NotEmpty(Read(row.Data).Description));

    private static SimulationPlan Read(string file) =>
        PlanFile.Parse(File.ReadAllText(Path.Combine(RepositoryRoot.Path, Folder, file)));
}
