using ClusterLog.Protocol.Text;

namespace ClusterLog.Protocol.Tests.Text;

public sealed class HomePathTests
{
    [Theory]
    [InlineData("~", "/home/a/")]
    [InlineData("~/x/y", "/home/a/x/y")]
    [InlineData("~x", "~x")]
    [InlineData("./~/x", "./~/x")]
    [InlineData("", "")]
    public void Expand_Path_ReplacesOnlyALeadingTilde(string path, string expected) =>
        Assert.Equal(expected, HomePath.Expand(path, "/home/a/"));
}
