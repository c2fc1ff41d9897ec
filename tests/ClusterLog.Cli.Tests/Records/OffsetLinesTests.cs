using System.Text;
using ClusterLog.Cli.Records;

namespace ClusterLog.Cli.Tests.Records;

public sealed class OffsetLinesTests
{
    [Theory]
    [InlineData("now")]
    [InlineData("-5m")]
    public async Task Read_RelativeTime_IsRejected(string time)
    {
        using var input = new MemoryStream(Encoding.UTF8.GetBytes($$"""{"topic":"t","partition":0,"time":"{{time}}"}"""));
        var error = await Assert.ThrowsAsync<InvalidDataException>(
            () => OffsetLines.ReadAsync(input, byTime: true, TestContext.Current.CancellationToken));
        Assert.StartsWith("Line 1: the field 'time' must be a time such as", error.Message, StringComparison.Ordinal);
    }
}
