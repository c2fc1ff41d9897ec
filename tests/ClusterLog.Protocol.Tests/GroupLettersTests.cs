using System.Text;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Redrives;

namespace ClusterLog.Protocol.Tests;

public sealed class GroupLettersTests
{
    [Theory]
    [InlineData("reason topic partition offset attempts", true)]
    [InlineData("reason topic partition offset attempts timestamp group=billing", true)]
    [InlineData("reason topic partition offset attempts timestamp group=shipping", false)]
    [InlineData("reason topic partition offset attempts failures subscription=billing", false)]
    [InlineData("reason topic partition offset attempts failures trail", false)]
    [InlineData("failures subscription=mails group=shipping reason topic partition offset attempts", true)]
    [InlineData("group=billing reason topic partition offset attempts failures subscription=mails", false)]
    [InlineData("reason", false)]
    public void IsLetterOf_GoesByWhoWroteLast(string headers, bool expected)
    {
        var parsed = headers.Split(' ').Select(static header => header.Split('='))
            .Select(static parts =>
                new RecordHeader("clusterlog.failed." + parts[0], Encoding.UTF8.GetBytes(parts[^1])));
        Assert.Equal(expected, GroupLetters.IsLetterOf("billing", [.. parsed]));
    }
}
