using ClusterLog.Amqp.Messages;
using ClusterLog.Amqp.Model;

namespace ClusterLog.Gateways.Tests.Amqp.Wire;

public sealed class CodecTests
{
    [Fact]
    public void Message_ThroughWireAndRecord_KeepsItsBytes() => Assert.All(Enumerable.Range(0, 5_000), static seed =>
    {
        var (sent, content) = (Samples.Message(new(seed)), new FrameWriter());
        sent.WriteContent(content, 1, Frame.BytesMax);
        var read = new Message(sent.Exchange, sent.RoutingKey);
        Assert.Equal((ulong)sent.Body.Length, read.ReadHeader(content.Written.Span[7..]));
        var delivered = MessageRecords.ToMessage(new(default, default, default, null, sent.Body, MessageRecords.ToHeaders(read, sent.Exchange is "")), "q");
        Assert.Equal(new FrameWriter().Publish(sent).Written.ToArray(), new FrameWriter().Publish(delivered).Written.ToArray());
    });

    [Fact]
    public void Field_NestedTooDeep_IsASyntaxErrorOnTheWireAndAStringInARecord()
    {
        var deep = Enumerable.Range(0, 40).Aggregate(Field.Of(1), static (inner, _) => Field.Of([inner]));
        Assert.Equal(ReplyCode.SyntaxError, Assert.Throws<AmqpException>(() => FieldTable.Decode(new FieldTable { ["a"] = deep }.Encode())).Code);
        Assert.Equal('S', FieldText.Parse('A', deep.Bytes).Type);
    }

    [Theory]
    [InlineData("expired", true)]
    [InlineData("rejected", false)]
    public void Deaths_AreACycleOnlyWithoutARejection(string reason, bool isCycle)
    {
        var trail = new Protocol.Batches.LetterTrail("", ["work"], [])
            .Add("work", reason, 0, "", "wait")
            .Add("wait", "expired", 0, "", "work");
        Assert.Equal(isCycle, trail.IsCycle("work"));
    }
}
