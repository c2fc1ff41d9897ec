using System.Text;
using ClusterLog.Client.Tests.Support;

namespace ClusterLog.Client.Tests;

public class ProducerRecordTests
{
    [Fact]
    public void Deletion_HasAKeyAndNoValue()
    {
        var record = ProducerRecord.Deletion("t", Text.Bytes("k"));
        Assert.Equal(("t", "k", null), (record.Topic, System.Text.Encoding.UTF8.GetString(record.Key!.Value.Span), record.Value));
    }

    [Fact]
    public void Value_ArrayThatIsNull_IsNull()
    {
        byte[]? nothing = null;
        Assert.Null(new ProducerRecord("t", nothing).Value);
        Assert.Null(new ProducerRecord("t", null).Value);
    }

    [Fact]
    public void MessageId_ThatIsEmptyOrTooLongOrNoText_IsRefused()
    {
        Assert.Null(new ProducerRecord("t").MessageId);
        Assert.Equal(new string('ö', 127), new ProducerRecord("t") { MessageId = new string('ö', 127) }.MessageId);
        Assert.Throws<ArgumentException>(() => new ProducerRecord("t") { MessageId = "" });
        Assert.Throws<ArgumentException>(() => new ProducerRecord("t") { MessageId = new string('ö', 128) });
        Assert.Throws<EncoderFallbackException>(() => new ProducerRecord("t") { MessageId = "\ud800" });
    }
}
