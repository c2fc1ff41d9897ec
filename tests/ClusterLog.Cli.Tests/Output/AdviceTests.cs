using ClusterLog.Cli.Output;
using ClusterLog.Cli.Terminal;
using ClusterLog.Cli.Tests.Support;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Tests.Output;

/// <summary>Errors give only advice that can help.</summary>
public sealed class AdviceTests
{
    [Theory]
    [InlineData(ErrorCode.LeaderNotAvailable, true, "Check that the brokers are running and that --bootstrap")]
    [InlineData(ErrorCode.LeaderNotAvailable, false, "See `clusterlog cluster status`.")]
    [InlineData(ErrorCode.MetadataNotAvailable, false, "See `clusterlog cluster status`.")]
    [InlineData(ErrorCode.InvalidReplicaCount, false, "Each replica needs its own active broker")]
    [InlineData(ErrorCode.BrokerNotEmpty, false, "Run `clusterlog broker drain ID`.")]
    [InlineData(ErrorCode.UnknownApi, false, "Compare the broker's version")]
    public void Hint_OfAnError_FitsItsCause(ErrorCode code, bool isUnanswered, string hint) => Assert.StartsWith(
        hint, ErrorReport.Of(new(code, "Failed.") { IsUnanswered = isUnanswered }).Hint, StringComparison.Ordinal);

    [Fact]
    public void Error_HugeMessage_IsBoundedAndKeepsItsEnd()
    {
        var line = ErrorText.Line(new(null, $"'{new string('x', 5000)}' is too long.", null), Palette.Plain);

        Assert.InRange(line.Length, 1, PrintableText.ErrorLengthMax + "error: ".Length);
        Assert.EndsWith("' is too long.", line, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Produce_DeliveryTimesOut_NamesItsOptionAndCountsNoBytes()
    {
        using var runner = new CommandRunner
        {
            Cluster = new MemoryCluster { Fail = _ => new(ErrorCode.RequestTimedOut, "Late.") }.With("T"),
            Input = new MemoryStream("a\n"u8.ToArray()),
        };

        Assert.Equal(ExitCode.Failed, await runner.RunAsync("produce", "T"));
        Assert.StartsWith("Produced 0 records to T in ", runner.Output, StringComparison.Ordinal);
        Assert.Contains("status`. --delivery-timeout sets", runner.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void Error_UnreachableBrokerAfterAnAnswer_ShowsTheAnswer()
    {
        var unreachable = new ClusterLogException(ErrorCode.LeaderNotAvailable, "Down.") { IsUnanswered = true };

        var report = ErrorReport.Of(unreachable.WithAnswer("No controller."));

        Assert.Equal(
            new("LeaderNotAvailable", "Down. Last answer: No controller.", "See `clusterlog cluster status`."), report);
    }
}
