using System.Text;
using ClusterLog.Protocol.Catalog;

namespace ClusterLog.Protocol.Tests;

public sealed class AttachmentTests
{
    [Theory]
    [InlineData(0, 0, "1 30000")]
    [InlineData(12, 0, "1 30000 12 0")]
    [InlineData(long.MaxValue, int.MinValue, "1 30000 9223372036854775807 -2147483648")]
    public void ToEntry_AppendsSessionAndPriorityOnlyIfSet(long session, int priority, string value)
    {
        var attachment = new Attachment("q", 5, AttachmentRole.Consumer, 30_000)
        {
            Session = session,
            Priority = priority,
        };

        Assert.Equal(value, Encoding.UTF8.GetString(attachment.ToEntry().Value.Span));
        Assert.Equal(attachment, Attachment.Of(attachment.ToEntry()));
    }
}
