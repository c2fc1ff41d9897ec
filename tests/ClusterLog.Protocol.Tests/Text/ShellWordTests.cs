using ClusterLog.Protocol.Text;

namespace ClusterLog.Protocol.Tests.Text;

public class ShellWordTests
{
    [Theory]
    [InlineData("a:9401,b.example:9401", "a:9401,b.example:9401")]
    [InlineData("[::1]:9401", "'[::1]:9401'")]
    [InlineData("it's $(a) b", @"'it'\''s $(a) b'")]
    [InlineData("a'\u001b\n1é", @"$'a\047\033\0121\303\251'")]
    [InlineData("", "''")]
    [InlineData("--yes", "-- --yes")]
    public void LastArgument_Text_IsOneWordAndNoOption(string text, string expected) =>
        Assert.Equal(expected, ShellWord.LastArgument(text));
}
