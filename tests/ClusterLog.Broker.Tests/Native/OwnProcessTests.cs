using System.Diagnostics;

namespace ClusterLog.Broker.Tests.Native;

/// <summary>
/// Runs the tests that count a whole process's allocations in a new process. In this one, the test runner's reporting and whatever
/// earlier tests left running would be counted too.
/// </summary>
[Collection(AloneCollection.Name)]
[Trait("Category", "Sweep")]
public sealed class OwnProcessTests
{
    /// <summary>A category that <c>dotnet test</c> leaves to this class.</summary>
    public const string Category = "OwnProcess";

    [Fact]
    public async Task AllocationTests_InANewProcess_Pass()
    {
        var cancelled = TestContext.Current.CancellationToken;
        string[] arguments = [typeof(OwnProcessTests).Assembly.Location, "-noColor", "-noAutoReporters", "-trait", $"Category={Category}"];
        using var process = Process.Start(new ProcessStartInfo("dotnet", arguments) { RedirectStandardOutput = true })!;
        try
        {
            var output = await process.StandardOutput.ReadToEndAsync(cancelled);
            await process.WaitForExitAsync(cancelled);

            Assert.True(process.ExitCode == 0, output);
            Assert.Matches(@"Total: [1-9]\d*, Errors: 0, Failed: 0, Skipped: 0, Not Run: 0", output);
        }
        finally
        {
            process.Kill();
        }
    }
}
